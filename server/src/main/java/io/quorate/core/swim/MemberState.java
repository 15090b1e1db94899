package io.quorate.core.swim;

import io.quorate.core.NodeId;

/** What this member knows of another one. */
final class MemberState {

    final NodeId id;
    final long addedNanos;
    MemberUpdate update;
    MemberLiveness liveness = MemberLiveness.UNKNOWN;

    /** How to reach the member: by its connection, unless it acknowledges UDP datagrams. */
    SwimTransport transport = SwimTransport.LINK;

    /** How many probes of this member were skipped in a row. */
    int probesSkipped;

    MemberState(NodeId id, long addedNanos) {
        this.id = id;
        this.addedNanos = addedNanos;
        this.update = MemberUpdate.alive(id, 0);
    }
}
