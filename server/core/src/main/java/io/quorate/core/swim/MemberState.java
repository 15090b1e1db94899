package io.quorate.core.swim;

import io.quorate.core.NodeId;

/** What this member knows of another one. */
final class MemberState {

    final NodeId id;
    final long addedNanos;
    MemberUpdate update;
    MemberLiveness liveness = MemberLiveness.UNKNOWN;

    /** How to reach the member: over the peer connection, until it acks a UDP datagram. */
    SwimTransport transport = SwimTransport.LINK;

    /** How many probes in a row were skipped because the member had sent other messages. */
    int probesSkipped;

    MemberState(NodeId id, long addedNanos) {
        this.id = id;
        this.addedNanos = addedNanos;
        this.update = MemberUpdate.alive(id, 0);
    }
}
