package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;

import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A ring's running change, seen as a move of replicas.
 *
 * @param sources the nodes that have the ring's rows
 * @param leaving those of them that give their rows up
 * @param joining the nodes that are to get the rows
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
