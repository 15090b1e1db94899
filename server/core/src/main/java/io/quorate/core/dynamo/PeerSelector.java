package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Tracks the other members, and picks which to ask first. The pick never affects correctness. */
final class PeerSelector {

    private final NodeId self;

    /** The members that were slow or suspected to be down, the most recent last. */
    private final List<NodeId> suspected = new ArrayList<>();

    private List<NodeId> members = List.of();
    private List<NodeId> down = List.of();

    PeerSelector(NodeId self) {
        this.self = self;
    }

    List<NodeId> members() {
        return members;
    }

    void setMembers(List<NodeId> now) {
        members = List.copyOf(now);
        suspected.retainAll(members);
    }

    void setDown(List<NodeId> now) {
        down = others(now);
    }

    boolean isDown(NodeId node) {
        return down.contains(node);
    }

    void suspect(NodeId node) {
        if (node.equals(self) || !members.contains(node)) return;
        suspected.remove(node);
        suspected.add(node);
    }

    /** The given nodes, without this member. */
    List<NodeId> others(List<NodeId> nodes) {
        List<NodeId> others = new ArrayList<>(nodes);
        others.remove(self);
        return others;
    }

    /**
     * The given nodes except those known to be down, in the order to ask them: this member first,
     * suspected ones last. Each member rotates the list differently, to spread the load.
     */
    List<NodeId> alive(List<NodeId> nodes) {
        List<NodeId> alive = new ArrayList<>(nodes);
        Collections.rotate(alive, -(nodes.contains(self) ? nodes : members).indexOf(self));
        if (!down.isEmpty()) alive.removeAll(down);
        if (!suspected.isEmpty()) alive.sort(Comparator.comparingInt(suspected::indexOf));
        return alive;
    }

    /** The members that hold no replica of this keyspace, and only store hints for it. */
    List<NodeId> nonHolders(Ring ring) {
        List<NodeId> nonHolders = new ArrayList<>(members);
        nonHolders.removeAll(ring.holders());
        return nonHolders;
    }
}
