package io.quorate.replica.dynamo.sim;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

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

    /** The longest delay of a ping. In the simulator of one ring, that of every message. */
    int networkMillis = 1;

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

    /** Whether the ring holds counters or sets. The causal oracle does not know those. */
    final boolean hasDataType() {
        return ring.settings().conflict().isDataType();
    }

    /** Makes a call that must succeed, because the faults are over. */
    void callHealed(RingMember member, RingRequest call, Consumer<RingReply> then) {
        member.call(call, then);
    }

    /** Gives a healed ring so many milliseconds to reach a goal. The caller then checks it. */
    void await(long millis, BooleanSupplier goal) {
        time.advance(millis);
    }

    /** The true time. */
    final long wallMillis() {
        return FIRST_WALL_MILLIS + time.millis() + skippedMillis;
    }
}
