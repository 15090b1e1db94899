package io.quorate.replica.digest;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Bearings;

import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The members from which a corrupt state may be repaired: those of the majority that has outvoted it. The member applies no later verdict, so it never learns of another majority. If all
 * of them are removed, it takes the leader's state, as a new member would.
 */
final class Donors {

    private final NodeId self;
    private final Bearings bearings;
    private final Set<NodeId> substitutes = new TreeSet<>();
    private Optional<NodeId> asked = Optional.empty();

    Donors(NodeId self, Bearings bearings) {
        this.self = self;
        this.bearings = bearings;
    }

    /** Whether this member's state is acceptable. A transfer may outlast its sender's leadership. */
    boolean admit(NodeId member, SortedSet<NodeId> majority) {
        substitute(majority).ifPresent(substitutes::add);
        return majority.contains(member) || substitutes.contains(member);
    }

    /** The member to request a snapshot from next. The members of the majority take turns. */
    NodeId next(SortedSet<NodeId> majority) {
        NodeId next = substitute(majority).orElseGet(() -> afterTheLast(majority));
        asked = Optional.of(next);
        return next;
    }

    /** The state was replaced. */
    void reset() {
        substitutes.clear();
        asked = Optional.empty();
    }

    private Optional<NodeId> substitute(SortedSet<NodeId> majority) {
        if (!majority.stream().allMatch(bearings.members()::isRemoved)) return Optional.empty();
        return bearings.leader().filter(leader -> !leader.equals(self));
    }

    private NodeId afterTheLast(SortedSet<NodeId> majority) {
        for (NodeId member : majority) {
            if (asked.isEmpty() || member.compareTo(asked.get()) > 0) return member;
        }
        return majority.first();
    }
}
