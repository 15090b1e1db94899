package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.List;

/** An input to {@link Swim}. */
public sealed interface SwimInput {

    /** Sets the members to monitor, which do not include this one. */
    record Peers(List<NodeId> peers) implements SwimInput {}

    /** A connection to a member has opened, so the member may have come back. */
    record Linked(NodeId peer) implements SwimInput {}

    record Received(SwimMessage message, SwimTransport transport) implements SwimInput {}

    /**
     * The time given by {@link Swim#wakeNanos} has come. An early tick does no harm. {@code
     * activePeers} are the nodes that sent non-SWIM messages in the last half period.
     */
    record Tick(List<NodeId> activePeers) implements SwimInput {}
}
