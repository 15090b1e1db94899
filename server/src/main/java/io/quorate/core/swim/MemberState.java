package io.quorate.core.swim;

import io.quorate.core.NodeId;

/** What this member knows of another one. */
final class MemberState {

    final NodeId id;
    final long addedNanos;
    MemberUpdate update;
    MemberLiveness liveness = MemberLiveness.UNKNOWN;

    /** The link, until the member has acknowledged a datagram, and after it has missed one. */
    SwimTransport transport = SwimTransport.LINK;

    /** How many of its turns have passed without a probe since the last one. */
    int probesSkipped;

    MemberState(NodeId id, long addedNanos) {
        this.id = id;
        this.addedNanos = addedNanos;
        this.update = MemberUpdate.alive(id, 0);
    }
}
