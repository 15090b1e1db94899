package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.Message;

/** Sees what the nodes of a simulated ring do. */
interface RingWatcher {

    default void drafted(RingNode node, Bytes redo) {}

    default void forced(RingNode node, Bytes redo) {}

    /** A turn has changed the node's store. */
    default void applied(RingNode node) {}

    default void sent(RingNode from, Message message) {}

    default void crashed(RingNode node) {}
}
