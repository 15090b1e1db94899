package io.quorate.core.dynamo.api;

/** The state of a member in a ring, which decides what it may do. */
public enum ReplicaCondition {
    /** A replica that counts toward R and W. */
    SERVING,
    /** A replica that is new or has lost writes. It counts once it has merged all other holders. */
    JOINING,
    /** A holder that has found a bad row, and checks all its rows before it joins again. */
    DAMAGED,
    /** A former replica, which only hands off its rows. */
    LEAVING,
    /** No replica. It forwards requests, and stores hints. */
    OUTSIDE;

    /** The store of any other member would pass for the keyspace in a backup, and may be empty. */
    public boolean givesSnapshots() {
        return this == SERVING;
    }
}
