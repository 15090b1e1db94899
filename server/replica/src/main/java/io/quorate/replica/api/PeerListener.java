package io.quorate.replica.api;

import io.quorate.core.NodeId;

/** Is notified of events on the links to the peers. Called on the loop. */
public interface PeerListener {

    /** A link has opened or broken. */
    default void connected(NodeId peer, boolean isConnected) {}

    /** A peer has answered a ping. The time includes the wait for the peer's loop. */
    default void roundTripTook(NodeId peer, long nanos) {}

    default void sent(NodeId peer, long bytes) {}

    /** Messages to a peer were dropped, because too many bytes wait for its connection. */
    default void dropped(NodeId peer) {}
}
