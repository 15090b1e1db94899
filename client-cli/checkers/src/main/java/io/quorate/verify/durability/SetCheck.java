package io.quorate.verify.durability;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks sets that only grow: the keys of a range that are put once each, or the elements of a
 * list. A read must show every element that was acknowledged before the read began. If a read
 * misses an element that the final read shows, that read was stale. If the final read misses the
 * element too, the element is lost. The check takes time proportional to elements times reads.
 */
public final class SetCheck {

    private record Element(String set, String name) {}

    private record Read(
            Operation operation, String set, String start, String end, List<String> returned) {

        boolean covers(Element element) {
            return element.set().equals(set)
                    && element.name().compareTo(start) >= 0
                    && (end.isEmpty() || element.name().compareTo(end) < 0);
        }
    }

    /**
     * The name of the set that holds all keys written by puts. It cannot clash with the other sets,
     * which are named after the keys of lists.
     */
    private static final String KEYS = "";

    private SetCheck() {}

    /** Checks linearizable reads of lists and ranges. The history must not have deletes. */
    public static Verdict check(History history) {
        Map<Element, Operation> adds = new LinkedHashMap<>();
        List<Read> reads = new ArrayList<>();
        for (Operation operation : history.operations()) {
            switch (operation.invocation()) {
                case Invocation.Put put -> adds.put(new Element(KEYS, put.key()), operation);
                case Invocation.Append(String key, String element) ->
                        adds.put(new Element(key, element), operation);
                case Invocation.ReadList read when read.level() == Level.LINEARIZABLE -> {
                    if (operation.outcome() instanceof Outcome.Ok(Response.Elements list, _)) {
                        reads.add(new Read(operation, read.key(), "", "", list.elements()));
                    }
                }
                case Invocation.Range range when range.level() == Level.LINEARIZABLE -> {
                    if (operation.outcome() instanceof Outcome.Ok(Response.Pairs found, _)) {
                        List<String> keys = found.pairs().stream().map(Response.Pair::key).toList();
                        reads.add(new Read(operation, KEYS, range.start(), range.end(), keys));
                    }
                }
                default -> {}
            }
        }
        return check(adds, reads);
    }

    private static Verdict check(Map<Element, Operation> adds, List<Read> reads) {
        List<Anomaly> anomalies = new ArrayList<>();
        List<Set<String>> returned = new ArrayList<>();
        for (Read read : reads) {
            Set<String> once = new HashSet<>(read.returned());
            returned.add(once);
            List<Operation> reader = List.of(read.operation());
            if (once.size() < read.returned().size()) {
                Set<String> twice = new TreeSet<>(once);
                twice.removeIf(name -> Collections.frequency(read.returned(), name) == 1);
                anomalies.add(new Anomaly("duplicated", "shown twice: " + twice, reader));
            }
            for (String name : read.returned()) {
                Operation add = adds.get(new Element(read.set(), name));
                if (add != null && !add.isFail()) continue;
                String why = name + (add == null ? ": nobody added it" : ": that failed");
                anomalies.add(new Anomaly("never added", why, reader));
            }
        }
        adds.forEach((name, add) -> missed(name, add, reads, returned).ifPresent(anomalies::add));
        return Verdict.of(adds.size(), anomalies);
    }

    private static Optional<Anomaly> missed(
            Element element, Operation add, List<Read> reads, List<Set<String>> returned) {
        if (!add.isOk()) return Optional.empty();
        List<Operation> missing = new ArrayList<>();
        boolean isInLastRead = false;
        for (int i = 0; i < reads.size(); i++) {
            Read read = reads.get(i);
            if (!read.covers(element) || !add.precedes(read.operation())) continue;
            isInLastRead = returned.get(i).contains(element.name());
            if (!isInLastRead) missing.add(read.operation());
        }
        if (missing.isEmpty()) return Optional.empty();
        String why = element.name() + " was acknowledged and then not shown";
        List<Operation> proof = List.of(add, missing.getLast());
        return Optional.of(new Anomaly(isInLastRead ? "stale" : "lost", why, proof));
    }
}
