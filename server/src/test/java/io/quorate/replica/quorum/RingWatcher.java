package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.Message;

/** Sees what the nodes of a simulated ring do. */
interface RingWatcher {

    default void drafted(RingMember node, Bytes redo) {}

    default void forced(RingMember node, Bytes redo) {}

    /** A turn has changed the node's store. */
    default void applied(RingMember node) {}

    default void sent(RingMember from, Message message) {}

    default void crashed(RingMember node) {}
}
