package io.quorate.core.placement;

import io.quorate.core.NodeId;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Zone-aware replica placement: chooses the nodes for a keyspace's replicas. Each replica goes to a
 * zone with the fewest replicas so far.
 *
 * <p>Nodes are in a fixed cyclic order, and a seed only says where to begin. So all keyspaces
 * together use few different sets of nodes, and nodes that fail together seldom hold all replicas
 * of a keyspace (Cidon and others, Copysets, 2013).
 *
 * @param seed any number; different ones spread the keyspaces over the nodes
 */
public record Placement(Zones zones, int seed) {

    /**
     * Chooses nodes from {@code free} to bring the replica count up to {@code copies}. The {@code
     * holders} keep their replicas. Returns fewer nodes than needed if too few are free.
     */
    public List<NodeId> add(int copies, Collection<NodeId> holders, Collection<NodeId> free) {
        List<String> used = new ArrayList<>(holders.stream().map(zones::of).toList());
        List<NodeId> spare = inOrder(free);
        List<NodeId> added = new ArrayList<>();
        Comparator<NodeId> byCopiesInZone =
                Comparator.comparingInt(node -> Collections.frequency(used, zones.of(node)));
        while (used.size() < copies && !spare.isEmpty()) {
            NodeId next = Collections.min(spare, byCopiesInZone);
            spare.remove(next);
            used.add(zones.of(next));
            added.add(next);
        }
        return added;
    }

    /** Orders the nodes by zone. The seed rotates the zones, and the nodes within each. */
    private List<NodeId> inOrder(Collection<NodeId> nodes) {
        var byZone = new TreeMap<String, List<NodeId>>();
        for (NodeId node : new TreeSet<>(nodes)) {
            byZone.computeIfAbsent(zones.of(node), _ -> new ArrayList<>()).add(node);
        }
        List<List<NodeId>> zoneLists = new ArrayList<>(byZone.values());
        Collections.rotate(zoneLists, seed);
        List<NodeId> ordered = new ArrayList<>();
        for (List<NodeId> zoneNodes : zoneLists) {
            Collections.rotate(zoneNodes, Math.floorDiv(seed, zoneLists.size()));
            ordered.addAll(zoneNodes);
        }
        return ordered;
    }
}
