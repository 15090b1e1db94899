package io.quorate.replica.api;

import io.quorate.core.engine.PeerMessage;

/** The health of one member's replica of a group: its worst problem, if it has any. */
public enum ReplicaHealth {
    FIT("is fit"),
    /** The replicas have diverged. That affects all members alike, so this one may still lead. */
    DIVIDED("has found that the members' data differs"),
    BEHIND("is catching up"),
    STORE_STALLED("has a store that takes no writes"),
    DISK_STALLED("has a disk that hangs"),
    DISK_FULL("has a full disk"),
    CORRUPT("has wrong data"),
    STOPPING("is stopping");

    /** Tells another member the sender's health. It is only a hint: safety never depends on it. */
    public record Report(ReplicaHealth health) implements PeerMessage {
        @Override
        public int bytes() {
            return 16;
        }
    }

    private final String predicate;

    ReplicaHealth(String predicate) {
        this.predicate = predicate;
    }

    /** Whether a member with this health may lead the group. */
    public boolean mayLead() {
        return this == FIT || this == DIVIDED;
    }

    /** The health as a phrase that follows the member's name, such as "has a full disk". */
    public String predicate() {
        return predicate;
    }
}
