package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.List;

/** An input to {@link Swim}. */
public sealed interface SwimInput {

    /** Sets the members to monitor, which do not include this one. */
    record Peers(List<NodeId> peers) implements SwimInput {}

    /** The link to a member has opened, so the member may have come back. */
    record Linked(NodeId peer) implements SwimInput {}

    record Received(SwimMessage message, SwimTransport transport) implements SwimInput {}

    /**
     * {@link Swim#wakeNanos} has come. An early tick does no harm.
     *
     * @param activePeers the nodes whose links have brought other messages in the last half period
     */
    record Tick(List<NodeId> activePeers) implements SwimInput {}
}
