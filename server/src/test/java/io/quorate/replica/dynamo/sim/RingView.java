package io.quorate.replica.dynamo.sim;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.api.RingLimits;

import java.util.ArrayList;
import java.util.List;

/**
 * What is true of one simulated ring and its nodes.
 *
 * @param <N> how the simulator runs a node
 */
public abstract class RingView<N extends RingMember> {

    private static final long FIRST_WALL_MILLIS = 1_798_000_000_000L;

    final Timeline time;
    final RingLimits limits;

    /** From n1 on, with those that are no members. */
    public final List<N> nodes = new ArrayList<>();

    /** The cluster's voters. */
    public final List<NodeId> members = new ArrayList<>();

    /** As the directory has decided it. */
    public Ring ring;

    /** The most copies that the ring has had while it was altered. */
    private int alteredCopiesMax;

    /**
     * Whether members measure their clocks, values expire, and calls use the keyspace's quorums.
     */
    boolean hasAllFeatures;

    /** How far all clocks have jumped together. */
    long skippedMillis;

    RingView(Timeline time, RingLimits limits) {
        this.time = time;
        this.limits = limits;
    }

    public final N node(NodeId id) {
        return nodes.get(Integer.parseInt(id.name().substring(1)) - 1);
    }

    public final List<N> replicas() {
        return ring.replicas().stream().map(this::node).toList();
    }

    /** The most copies that the ring has had. Quorums that a call names meet only beyond these. */
    final int copiesMax() {
        return Math.max(alteredCopiesMax, ring.settings().copies());
    }

    final void setRing(Ring next) {
        alteredCopiesMax = copiesMax();
        ring = next;
    }

    /** The true time. */
    final long wallMillis() {
        return FIRST_WALL_MILLIS + time.millis() + skippedMillis;
    }
}
