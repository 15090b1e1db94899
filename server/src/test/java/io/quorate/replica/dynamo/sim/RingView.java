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

    final Timeline time;
    final RingLimits limits;

    /** From n1 on, with those that are no members. */
    public final List<N> nodes = new ArrayList<>();

    /** The cluster's voters. */
    public final List<NodeId> members = new ArrayList<>();

    /** As the directory has decided it. */
    public Ring ring;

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
}
