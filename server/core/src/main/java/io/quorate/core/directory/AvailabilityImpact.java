package io.quorate.core.directory;

import io.quorate.core.NodeId;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Whether one group or ring stays available through a membership change or a stop of members. The
 * reason is a phrase that is printed after the keyspace's name.
 */
public record AvailabilityImpact(boolean isSafe, String reason) {

    static AvailabilityImpact safe(String reason) {
        return new AvailabilityImpact(true, reason);
    }

    static AvailabilityImpact unsafe(String reason) {
        return new AvailabilityImpact(false, reason);
    }

    static SortedSet<NodeId> without(Collection<NodeId> nodes, Collection<NodeId> others) {
        var left = new TreeSet<>(nodes);
        left.removeAll(others);
        return left;
    }

    static SortedSet<NodeId> among(Collection<NodeId> nodes, Collection<NodeId> others) {
        var common = new TreeSet<>(nodes);
        common.retainAll(others);
        return common;
    }

    /** A remark such as "; down: n1, n2"; empty without nodes. */
    static String remark(String label, Collection<NodeId> nodes) {
        return nodes.isEmpty() ? "" : "; " + label + ": " + NodeId.join(nodes);
    }
}
