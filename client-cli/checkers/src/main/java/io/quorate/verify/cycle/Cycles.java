package io.quorate.verify.cycle;

import io.quorate.verify.Anomaly;
import io.quorate.verify.Operation;
import io.quorate.verify.cycle.Dependency.Kind;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds dependency cycles, and names each after the most severe anomaly that it matches. G0 has
 * only write-write dependencies, and G1c also write-read ones. G-single has one anti-dependency
 * (read-write), and G2 has several (Adya 1999, sections 4.2 and 4.4.2). If the cycle needs a
 * real-time edge, its name ends in "in real time": it breaks only strict serializability.
 */
final class Cycles {

    private static final int OF_A_KIND_MAX = 5;

    /** The most edges of one strongly connected component to try as the start of a short cycle. */
    private static final int STARTS_MAX = 2_000;

    private final Graph graph;
    private final Set<Integer> covered = new HashSet<>();
    private final List<Anomaly> anomalies = new ArrayList<>();

    private Cycles(Graph graph) {
        this.graph = graph;
    }

    static List<Anomaly> of(Graph graph) {
        Cycles cycles = new Cycles(graph);
        cycles.search("", EnumSet.noneOf(Kind.class));
        cycles.search(" in real time", EnumSet.of(Kind.REAL_TIME));
        return cycles.anomalies;
    }

    private void search(String suffix, Set<Kind> time) {
        Set<Kind> writes = with(time, Kind.WRITE_WRITE);
        Set<Kind> information = with(writes, Kind.WRITE_READ);
        Set<Kind> all = with(information, Kind.READ_WRITE);
        each(writes, Kind.WRITE_WRITE, writes, "G0: write cycle" + suffix);
        each(information, Kind.WRITE_READ, information, "G1c: circular information flow" + suffix);
        each(all, Kind.READ_WRITE, information, "G-single: read skew" + suffix);
        each(all, Kind.READ_WRITE, all, "G2: anti-dependency cycle" + suffix);
    }

    private static Set<Kind> with(Set<Kind> some, Kind more) {
        Set<Kind> all = EnumSet.of(more);
        all.addAll(some);
        return all;
    }

    /**
     * Reports one cycle per strongly connected component. The cycle's first edge has the kind
     * {@code first}, and its other edges have kinds in {@code back}. Skips components in which a
     * more severe anomaly was already reported.
     */
    private void each(Set<Kind> kinds, Kind first, Set<Kind> back, String name) {
        int before = anomalies.size();
        for (List<Integer> component : Components.of(graph, kinds)) {
            if (anomalies.size() - before == OF_A_KIND_MAX) return;
            Set<Integer> members = new HashSet<>(component);
            if (members.stream().anyMatch(covered::contains)) continue;
            Optional<List<Dependency>> cycle = cycle(members, first, back);
            if (cycle.isEmpty()) continue;
            for (Dependency each : cycle.get()) covered.add(each.from());
            anomalies.add(explain(name, cycle.get()));
        }
    }

    private Optional<List<Dependency>> cycle(Set<Integer> members, Kind first, Set<Kind> back) {
        Optional<List<Dependency>> shortest = Optional.empty();
        int starts = 0;
        for (int member : members) {
            for (Dependency start : graph.from(member, EnumSet.of(first))) {
                if (!members.contains(start.to()) || ++starts > STARTS_MAX) continue;
                Optional<List<Dependency>> rest = path(start.to(), start.from(), members, back);
                if (rest.isEmpty()) continue;
                List<Dependency> cycle = new ArrayList<>(List.of(start));
                cycle.addAll(rest.get());
                if (shortest.isEmpty() || cycle.size() < shortest.get().size()) {
                    shortest = Optional.of(cycle);
                }
            }
        }
        return shortest;
    }

    /** The shortest path from one transaction to another within a component. */
    private Optional<List<Dependency>> path(
            int from, int to, Set<Integer> members, Set<Kind> kinds) {
        Map<Integer, Dependency> reachedBy = new HashMap<>();
        Deque<Integer> queue = new ArrayDeque<>(List.of(from));
        while (!queue.isEmpty() && !reachedBy.containsKey(to)) {
            int at = queue.remove();
            for (Dependency next : graph.from(at, kinds)) {
                boolean isNew = next.to() != from && !reachedBy.containsKey(next.to());
                if (!isNew || !members.contains(next.to())) continue;
                reachedBy.put(next.to(), next);
                queue.add(next.to());
            }
        }
        if (!reachedBy.containsKey(to)) return Optional.empty();
        List<Dependency> path = new ArrayList<>();
        for (int at = to; at != from; at = path.getFirst().from()) path.addFirst(reachedBy.get(at));
        return Optional.of(path);
    }

    private Anomaly explain(String name, List<Dependency> cycle) {
        var text = new StringBuilder("each comes before the next, and the last before the first");
        List<Operation> operations = new ArrayList<>();
        for (Dependency each : cycle) {
            Operation from = graph.operation(each.from());
            operations.add(from);
            text.append("\n    #").append(from.id()).append(" ").append(each.why());
            text.append(" (#").append(graph.operation(each.to()).id()).append(")");
        }
        return new Anomaly(name, text.toString(), operations);
    }
}
