package io.quorate.cli.keyspace;

import io.quorate.client.Keyspace;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses which replicas of quorum keyspaces move. Each keyspace is first spread over the zones.
 * Then the replica counts of the members are evened out, as far as the zones allow.
 */
final class RebalancePlan {

    /** The members that hold one keyspace's replicas, before and after the rebalancing. */
    record Move(Keyspace keyspace, List<String> from, List<String> to) {}

    private final Map<String, String> zones;
    private final Map<String, Integer> copies = new TreeMap<>();

    private RebalancePlan(Map<String, String> zones) {
        this.zones = zones;
        zones.keySet().forEach(member -> copies.put(member, 0));
    }

    /**
     * Plans replica moves for quorum keyspaces. {@code zones} maps members to their zones. It must
     * include every member that may receive a replica, and every member that holds one now.
     */
    static List<Move> of(List<Keyspace> rings, Map<String, String> zones) {
        var plan = new RebalancePlan(zones);
        Map<Keyspace, SortedSet<String>> placed = new LinkedHashMap<>();
        rings.forEach(ring -> placed.put(ring, new TreeSet<>(replicas(ring))));
        for (SortedSet<String> replicas : placed.values()) {
            replicas.forEach(member -> plan.copies.merge(member, 1, Integer::sum));
        }
        while (plan.moveOne(placed.values(), true) || plan.moveOne(placed.values(), false)) {
            // This loop ends, because every move makes progress. A move either spreads a keyspace
            // better over the zones, or evens out the members' replica counts without changing that
            // spread.
        }
        List<Move> moves = new ArrayList<>();
        placed.forEach((ring, to) -> moves.add(new Move(ring, replicas(ring), List.copyOf(to))));
        return moves.stream().filter(move -> !move.to.containsAll(move.from)).toList();
    }

    private static List<String> replicas(Keyspace ring) {
        return ring.ring().orElseThrow().replicas();
    }

    /**
     * Moves one replica, preferably from the member with the most replicas to the member with the
     * fewest. Returns false if no move would help.
     *
     * @param isForZones if true, the move must spread a keyspace better over the zones. If false,
     *     the move must even out the members' replica counts
     */
    private boolean moveOne(Collection<SortedSet<String>> rings, boolean isForZones) {
        List<String> emptiestFirst =
                copies.keySet().stream().sorted(Comparator.comparing(copies::get)).toList();
        for (String from : emptiestFirst.reversed()) {
            for (String to : emptiestFirst) {
                for (SortedSet<String> replicas : rings) {
                    if (!replicas.contains(from) || replicas.contains(to)) continue;
                    long gain = neighbours(replicas, from, from) - neighbours(replicas, from, to);
                    boolean helps =
                            isForZones
                                    ? gain > 0
                                    : gain == 0 && copies.get(from) - copies.get(to) > 1;
                    if (!helps) continue;
                    replicas.remove(from);
                    replicas.add(to);
                    copies.merge(from, -1, Integer::sum);
                    copies.merge(to, 1, Integer::sum);
                    return true;
                }
            }
        }
        return false;
    }

    /** How many of the replicas, other than {@code moved}, are in the zone of {@code member}. */
    private long neighbours(SortedSet<String> replicas, String moved, String member) {
        return replicas.stream()
                .filter(other -> !other.equals(moved) && zones.get(other).equals(zones.get(member)))
                .count();
    }
}
