package io.quorate.replica.api;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;

/** Sends messages to peers. Its queues are bounded, and drop messages when they are full. */
public interface Outbox {

    /** Queues a message, which is sent by the next {@link #flush} at the latest. */
    void send(GroupId group, NodeId to, PeerMessage message);

    /** Sets the members that this node talks to. Called at the start, and when they change. */
    default void connect(Members members) {}

    /** Sends the queued messages, in one batch for each peer. */
    void flush();
}
