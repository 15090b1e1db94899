package io.quorate.replica.dynamo.sim;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.RingMessage;

/** Sees what the nodes of a simulated ring do. */
public interface RingObserver {

    default void submitted(RingMember node, Bytes redo) {}

    default void synced(RingMember node, Bytes redo) {}

    /** A turn has changed the node's store. */
    default void applied(RingMember node) {}

    default void sent(RingMember from, RingMessage message) {}

    default void crashed(RingMember node) {}

    /** The directory has taken the seat of a node that stays a member. */
    default void left(RingMember node) {}
}
