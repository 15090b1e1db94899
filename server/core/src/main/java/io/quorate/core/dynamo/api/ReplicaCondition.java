package io.quorate.core.dynamo.api;

/** The state of a member in a ring, which decides what it may do. */
public enum ReplicaCondition {
    /** A replica that counts toward R and W. */
    SERVING,
    /** A replica that is new or has lost writes. It serves after a full sync with every peer. */
    JOINING,
    /** A replica that found a corrupt row. It scrubs all its rows before it joins again. */
    DAMAGED,
    /** A former replica, which only hands off its rows. */
    LEAVING,
    /** A member that is not a replica. It only forwards requests and stores hints. */
    OUTSIDE;

    /** Whether a backup may copy this member's store: only a serving replica is complete. */
    public boolean givesSnapshots() {
        return this == SERVING;
    }
}
