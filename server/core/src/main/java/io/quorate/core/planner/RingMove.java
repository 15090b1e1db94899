package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;

import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A change to the replica set (ring) of a quorum keyspace, described as replicas that move between
 * nodes. The change is still in progress.
 *
 * @param sources the nodes that hold the keyspace's data
 * @param leaving the source nodes that will give up their replicas
 * @param joining the nodes that will receive a copy of the data
 */
public record RingMove(
        SortedSet<NodeId> sources, SortedSet<NodeId> leaving, SortedSet<NodeId> joining) {

    public static RingMove of(Ring ring) {
        var sources = new TreeSet<>(ring.holders());
        sources.removeAll(ring.joining());
        var leaving = new TreeSet<>(sources);
        leaving.removeAll(ring.goal().replicas());
        var joining = new TreeSet<>(ring.goal().replicas());
        joining.removeAll(sources);
        return new RingMove(sources, leaving, joining);
    }
}
