package io.quorate.client;

/** What a {@link Grant} allows. A later release may add rights. */
public enum Right {
    /** Gets, ranges, compares, previous values and watches. */
    READ,
    /** Puts and deletes. */
    WRITE,
    /** The locks and elections whose names are among the keys, and their fences. */
    LOCK,
    /** The user's own leases. */
    LEASE,
    /** Metrics, digests, and the descriptions of all keyspaces and groups. */
    OBSERVE,
    /** Changes of members, leaders and keyspaces, and compaction. Includes {@link #OBSERVE}. */
    OPERATE,
    /** Snapshots, which hold everything. Includes {@link #OBSERVE}. */
    BACKUP,
    /** Everything, also the changes of users and roles. */
    ROOT,
    /** A right of a newer cluster, which this client does not know. */
    OTHER;

    /** Whether it is granted for some keys, and not for the whole cluster. */
    public boolean isOfKeys() {
        return this == READ || this == WRITE || this == LOCK;
    }
}
