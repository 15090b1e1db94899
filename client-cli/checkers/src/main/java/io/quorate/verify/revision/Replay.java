package io.quorate.verify.revision;

import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Replays a history in the order of its revisions, and checks each response on the way. */
final class Replay {

    private final History history;
    private final Placement placement;
    private final Set<String> doubtful = new TreeSet<>();
    private final Rows rows = new Rows();

    /** A second copy of the store's content, with only the writes whose revision is known. */
    private final Rows certain = new Rows();

    private final Map<String, List<Operation>> unplaced = new HashMap<>();
    private final Map<String, Long> changed = new HashMap<>();
    private final Map<String, List<String>> longest = new HashMap<>();

    Replay(History history, Placement placement) {
        this.history = history;
        this.placement = placement;
        for (Operation operation : placement.unplaced()) {
            for (Invocation step : operation.invocation().steps()) {
                if (step.onlyKey().isEmpty()) continue;
                unplaced.computeIfAbsent(step.onlyKey().get(), _ -> new ArrayList<>())
                        .add(operation);
            }
        }
    }

    /** Replays by revision. At each one, writes come first, then reads in history order. */
    void run() {
        if (!unplaced.isEmpty()) findLongestLists();
        List<Operation> placed = new ArrayList<>();
        for (Operation operation : history.operations()) {
            if (placement.revisionOf(operation) >= 0 && !operation.isFail()) placed.add(operation);
        }
        placed.sort(
                Comparator.comparingLong(placement::revisionOf)
                        .thenComparingInt(operation -> operation.mayHaveWritten() ? 0 : 1));
        for (Operation operation : placed) play(operation);
    }

    /**
     * Finds, for each list, the longest version that any read returned. That version shows where in
     * the list the appends with an unknown outcome took effect.
     */
    private void findLongestLists() {
        for (Operation operation : placement.completed()) {
            List<Invocation> steps = operation.invocation().steps();
            List<Response> responses = operation.response().orElseThrow().steps();
            for (int i = 0; i < steps.size(); i++) {
                if (!(responses.get(i) instanceof Response.Elements(List<String> elements)))
                    continue;
                String key = steps.get(i).onlyKey().orElseThrow();
                longest.merge(
                        key, elements, (one, other) -> one.size() >= other.size() ? one : other);
            }
        }
    }

    private void play(Operation operation) {
        long revision = placement.revisionOf(operation);
        List<Invocation> steps = operation.invocation().steps();
        if (!(operation.outcome() instanceof Outcome.Ok(Response response, long reported))) {
            for (Invocation step : steps) apply(step, revision);
            return;
        }
        List<Response> responses = response.steps();
        for (int i = 0; i < steps.size(); i++) {
            play(operation, steps.get(i), responses.get(i), revision);
        }
    }

    private void play(Operation operation, Invocation step, Response response, long revision) {
        long upTo = operation.mayHaveWritten() ? revision - 1 : revision;
        if (!unplaced.isEmpty()) placeUnknownAppends(operation, step, response, upTo);
        if (!explains(operation, step, response)
                && !isExplainedByUnknowns(operation, step, response, upTo)
                && !isDoubtful(operation, step, response, upTo)) {
            String why = "at revision " + revision + " there is " + rows.describe(step);
            placement.report("unexplained reply", why, operation);
            rows.believe(step, response);
        }
        boolean isDone =
                !(response instanceof Response.NotStored) && !(response instanceof Response.Absent);
        if (isDone) apply(step, revision);
    }

    /**
     * Whether to leave a response that this replay cannot explain to the linearizability search.
     * True if the key has conditional puts with unknown outcomes, because one replay cannot decide
     * which of them took effect. But always false for a get whose result matches no possible write.
     * The replay must report such a get itself, because the search skips non-linearizable reads.
     */
    private boolean isDoubtful(Operation operation, Invocation step, Response response, long upTo) {
        if (step instanceof Invocation.Get get && !mayShow(operation, get, response, upTo)) {
            return false;
        }
        String key = step.onlyKey().orElse("");
        boolean hasUnknownConditions =
                placement.unplaced().stream()
                        .map(Operation::invocation)
                        .anyMatch(
                                it -> it instanceof Invocation.PutIf put && put.key().equals(key));
        if (hasUnknownConditions) doubtful.add(key);
        return hasUnknownConditions;
    }

    /**
     * Whether a get could return this response. The response must match the last write with a known
     * revision. It may instead match a write with an unknown revision, if that write could be
     * newer.
     */
    private boolean mayShow(Operation operation, Invocation.Get get, Response response, long upTo) {
        if (certain.explains(get, response, 0, 0)) return true;
        for (Operation unknown : placement.unplaced()) {
            for (Invocation write : unknown.invocation().steps()) {
                if (!leaves(write, get, response)) continue;
                if (canPrecede(unknown, operation, get.key(), upTo)) return true;
            }
        }
        return false;
    }

    private static boolean leaves(Invocation write, Invocation.Get get, Response response) {
        if (!write.onlyKey().equals(get.onlyKey())) return false;
        if (write instanceof Invocation.Delete) return response instanceof Response.Absent;
        return response instanceof Response.Found found
                && write.writtenValue().equals(Optional.of(found.value()));
    }

    /** The keys with a response that the replay could confirm neither as right nor as wrong. */
    Set<String> doubtful() {
        return doubtful;
    }

    private void apply(Invocation step, long revision) {
        rows.apply(step, revision);
        certain.apply(step, revision);
        if (!step.isRead()) step.onlyKey().ifPresent(key -> changed.put(key, revision));
    }

    private boolean explains(Operation operation, Invocation step, Response response) {
        long low = 0;
        long high = 0;
        for (Operation unknown : candidates(step)) {
            for (Invocation add : unknown.invocation().steps()) {
                if (!(add instanceof Invocation.Add(String key, long delta))) continue;
                if (unknown.invoked() > operation.completed()) continue;
                if (!step.onlyKey().orElse("").equals(key)) continue;
                low += Math.min(0, delta);
                high += Math.max(0, delta);
            }
        }
        return rows.explains(step, response, low, high);
    }

    private List<Operation> candidates(Invocation step) {
        return step.onlyKey().map(unplaced::get).orElse(List.of());
    }

    /**
     * Whether the write {@code unknown} may have taken effect before {@code operation}. The write's
     * outcome is unknown, so it needs a revision that no known write has. That revision must be
     * after the key's last change, and at most {@code upTo}.
     */
    private boolean canPrecede(Operation unknown, Operation operation, String key, long upTo) {
        long after = Math.max(placement.floor(unknown), changed.getOrDefault(key, 0L));
        return unknown.invoked() < operation.completed() && placement.isFreeBetween(after, upTo);
    }

    /**
     * Replays the appends with an unknown outcome that must have taken effect before this step. The
     * element order in the lists that clients read shows which appends those are.
     */
    private void placeUnknownAppends(
            Operation operation, Invocation step, Response response, long upTo) {
        String key = step.onlyKey().orElse("");
        List<String> order = longest.getOrDefault(key, List.of());
        List<String> list = rows.list(key);
        int end = step instanceof Invocation.Append ? order.size() : 0;
        if (step instanceof Invocation.ReadList && response instanceof Response.Elements read)
            end = read.elements().size();
        while (list.size() < end && list.size() < order.size()) {
            String element = order.get(list.size());
            var wanted = new Invocation.Append(key, element);
            if (step.equals(wanted)) return;
            Optional<Operation> unknown =
                    candidates(step).stream()
                            .filter(candidate -> candidate.invocation().steps().contains(wanted))
                            .filter(candidate -> canPrecede(candidate, operation, key, upTo))
                            .findFirst();
            if (unknown.isEmpty()) return;
            list.add(element);
            candidates(step).remove(unknown.get());
        }
    }

    /** A possible state of a key, and the writes with an unknown outcome that produce it. */
    private record KeyState(Optional<Response.Found> row, List<Operation> used) {}

    /**
     * Tries to explain a response by assuming that some writes with unknown outcomes took effect
     * just before it. Assumes as few such writes as possible.
     */
    private boolean isExplainedByUnknowns(
            Operation operation, Invocation step, Response response, long upTo) {
        if (step instanceof Invocation.Range range && response instanceof Response.Pairs pairs) {
            return isExplainedKeyByKey(operation, range, pairs, upTo);
        }
        String key = step.onlyKey().orElse("");
        Optional<Response.Found> before = rows.value(key);
        Deque<KeyState> frontier = new ArrayDeque<>();
        frontier.add(new KeyState(before, List.of()));
        Set<Optional<Response.Found>> seen = new HashSet<>(List.of(before));
        while (!frontier.isEmpty()) {
            KeyState from = frontier.removeFirst();
            for (Operation unknown : candidates(step)) {
                if (from.used().contains(unknown)) continue;
                if (!canPrecede(unknown, operation, key, upTo)) continue;
                rows.setValue(key, from.row());
                for (Invocation write : unknown.invocation().steps()) applyValue(write, key);
                if (!seen.add(rows.value(key))) continue;
                List<Operation> used = new ArrayList<>(from.used());
                used.add(unknown);
                if (explains(operation, step, response)) {
                    candidates(step).removeAll(used);
                    return true;
                }
                frontier.add(new KeyState(rows.value(key), used));
            }
        }
        rows.setValue(key, before);
        return false;
    }

    /**
     * Checks a range read by treating it as one get per key. If the read omits a key, a delete with
     * an unknown outcome may have removed that key.
     */
    private boolean isExplainedKeyByKey(
            Operation operation, Invocation.Range range, Response.Pairs pairs, long upTo) {
        for (Map.Entry<String, Response> returned : rows.keyByKey(range, pairs).entrySet()) {
            var get = new Invocation.Get(returned.getKey(), range.level());
            boolean isExplained =
                    explains(operation, get, returned.getValue())
                            || isExplainedByUnknowns(operation, get, returned.getValue(), upTo)
                            || isDoubtful(operation, get, returned.getValue(), upTo);
            if (!isExplained) return false;
        }
        return true;
    }

    private void applyValue(Invocation write, String key) {
        if (!write.onlyKey().equals(Optional.of(key))) return;
        if (write instanceof Invocation.PutIf put && !rows.mayHold(key, put.condition())) return;
        if (write instanceof Invocation.Delete || write.writtenValue().isPresent())
            rows.apply(write, 0);
    }
}
