package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.List;

/**
 * One step of a probe, and the updates that are piggybacked on it (SWIM, 4.1). It names its
 * receiver, because another member may have taken over the receiver's address.
 */
public record SwimMessage(
        NodeId from, NodeId to, Kind kind, Probe probe, List<MemberUpdate> updates) {

    /** The most bytes of gossip per message, so that it fits a datagram even with long node ids. */
    static final int UPDATES_BYTES_MAX = 900;

    /** The message types. Their ordinals are part of the wire format. */
    public enum Kind {
        /** A probe: SWIM's ping if sent to the target, or SWIM's ping-req if sent to a relay. */
        PING,
        /** The target's response, which returns along the path of the ping. */
        ACK,
        /**
         * A relay's confirmation that it got a ping-req. Like Lifeguard's nack, it shows the prober
         * that its own messages get through.
         */
        RECEIPT
    }
}
