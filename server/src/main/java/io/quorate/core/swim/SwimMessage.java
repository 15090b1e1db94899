package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.List;

/**
 * One step of a probe, and the updates that are piggybacked on it (SWIM, 4.1).
 *
 * @param to whom it is meant for, because another member may have taken over the address
 */
public record SwimMessage(
        NodeId from, NodeId to, Kind kind, Probe probe, List<MemberUpdate> updates) {

    /** With this many bytes of updates and the longest ids, a message still fits a datagram. */
    static final int UPDATES_BYTES_MAX = 900;

    /** The steps. Their order is part of the format of datagrams. */
    public enum Kind {
        /** To the target, or to a relay that forwards it: the paper's ping and ping-req. */
        PING,
        /** From the target, back the way that the ping came. */
        ACK,
        /** From a relay. Like Lifeguard's nack, it shows the prober that others hear it. */
        RECEIPT
    }
}
