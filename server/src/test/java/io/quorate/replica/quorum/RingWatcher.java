package io.quorate.replica.quorum;

import io.quorate.core.dynamo.Message;
import io.quorate.core.engine.Entry;

/** Sees what the nodes of a simulated ring do. */
interface RingWatcher {

    default void drafted(RingNode node, Entry entry) {}

    default void forced(RingNode node, Entry entry) {}

    /** A turn has changed the node's store. */
    default void applied(RingNode node) {}

    default void sent(RingNode from, Message message) {}

    default void crashed(RingNode node) {}
}
