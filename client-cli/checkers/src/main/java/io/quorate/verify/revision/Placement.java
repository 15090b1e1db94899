package io.quorate.verify.revision;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Finds the revision of each write from the responses, and collects the anomalies. */
final class Placement {

    private record Stored(String key, String value) {}

    private final NavigableMap<Long, Operation> writes = new TreeMap<>();
    private final Map<Integer, Long> revisions = new HashMap<>();
    private final List<Operation> unplaced = new ArrayList<>();
    private final List<Anomaly> anomalies = new ArrayList<>();
    private final List<Operation> completed;
    private final Map<Stored, Operation> unknownPuts;

    /** The operations that returned a new highest revision, keyed by completion time. */
    private final NavigableMap<Long, Operation> highest = new TreeMap<>();

    Placement(History history) {
        unknownPuts = unknownPuts(history);
        for (Operation operation : history.operations()) {
            if (operation.isOk() && operation.mayHaveWritten())
                put(operation, operation.revision());
        }
        if (!unknownPuts.isEmpty()) history.operations().forEach(this::learn);
        history.operations().stream().filter(this::isUnplaced).forEach(unplaced::add);
        completed =
                history.operations().stream()
                        .filter(Operation::isOk)
                        .sorted(Comparator.comparingLong(Operation::completed))
                        .toList();
        long revision = 0;
        for (Operation operation : completed) {
            if (operation.revision() <= revision) continue;
            revision = operation.revision();
            highest.put(operation.completed(), operation);
        }
    }

    /** The puts with an unknown outcome that wrote a key-value pair unique in the history. */
    private static Map<Stored, Operation> unknownPuts(History history) {
        Map<Stored, Operation> unknown = new HashMap<>();
        Set<Stored> seen = new HashSet<>();
        for (Operation operation : history.operations()) {
            for (Invocation step : operation.invocation().steps()) {
                if (step.writtenValue().isEmpty()) continue;
                var stored = new Stored(step.onlyKey().orElseThrow(), step.writtenValue().get());
                if (!seen.add(stored)) unknown.remove(stored);
                else if (operation.isUnknown()) unknown.put(stored, operation);
            }
        }
        return unknown;
    }

    private void put(Operation operation, long revision) {
        if (revision <= 0) {
            String why = "it was done, but the reply does not say at which revision";
            report("write without a revision", why, operation);
            return;
        }
        Operation other = writes.putIfAbsent(revision, operation);
        revisions.put(operation.id(), revision);
        if (other == null) return;
        String why = "both took effect at revision " + revision;
        report("two writes at one revision", why, other, operation);
    }

    /** Infers the revisions of puts with an unknown outcome from a response that shows them. */
    private void learn(Operation reader) {
        if (!(reader.outcome() instanceof Outcome.Ok(Response response, long revision))) return;
        List<Invocation> steps = reader.invocation().steps();
        List<Response> responses = response.steps();
        for (int i = 0; i < steps.size(); i++) {
            Invocation step = steps.get(i);
            switch (responses.get(i)) {
                case Response.Found(String value, long modRevision) ->
                        learn(reader, step.onlyKey().orElse(""), value, modRevision);
                case Response.Pairs(List<Response.Pair> pairs) -> {
                    for (Response.Pair pair : pairs) {
                        learn(reader, pair.key(), pair.value(), pair.modRevision());
                    }
                }
                default -> {}
            }
        }
    }

    private void learn(Operation reader, String key, String value, long modRevision) {
        Operation writer = unknownPuts.get(new Stored(key, value));
        if (writer == null || modRevision == 0) return;
        Long known = revisions.get(writer.id());
        if (known == null) {
            put(writer, modRevision);
        } else if (known != modRevision) {
            String why = "it was seen at revision " + known + ", and then at " + modRevision;
            report("one write at two revisions", why, writer, reader);
        }
    }

    /** Whether an operation is a write whose outcome and revision are both unknown. */
    boolean isUnplaced(Operation operation) {
        return operation.isUnknown() && operation.mayHaveWritten() && revisionOf(operation) < 0;
    }

    /** The writes that have an unknown outcome, and whose revision appears in no response. */
    List<Operation> unplaced() {
        return unplaced;
    }

    /** The successful operations, in the order of their responses. */
    List<Operation> completed() {
        return completed;
    }

    /** The operation with the highest revision among those that ended before this one began. */
    Optional<Operation> highestBefore(Operation operation) {
        return Optional.ofNullable(highest.lowerEntry(operation.invoked()))
                .map(Map.Entry::getValue);
    }

    /** The highest revision that any client was told before this operation began; 0 if none. */
    long floor(Operation operation) {
        return highestBefore(operation).map(Operation::revision).orElse(0L);
    }

    void report(String name, String why, Operation... operations) {
        anomalies.add(new Anomaly(name, why, List.of(operations)));
    }

    List<Anomaly> anomalies() {
        return anomalies;
    }

    /** The revision that an operation created or read at; -1 if it is unknown. */
    long revisionOf(Operation operation) {
        if (operation.isOk()) return operation.revision();
        return revisions.getOrDefault(operation.id(), -1L);
    }

    /** Whether at least one revision in {@code (after, upTo]} belongs to no known write. */
    boolean isFreeBetween(long after, long upTo) {
        if (after >= upTo) return false;
        return writes.subMap(after, false, upTo, true).size() < upTo - after;
    }
}
