package io.quorate.client;

/** What a {@link Grant} allows. A later release may add rights. */
public enum Right {
    /** Gets, ranges, compares, previous values and watches. */
    READ,
    /** Puts and deletes. */
    WRITE,
    /** Use the locks and elections named in the key range, and their fencing tokens. */
    LOCK,
    /** Granting and using leases of the user's own. */
    LEASE,
    /** Reading metrics, state digests, and the descriptions of all keyspaces and groups. */
    OBSERVE,
    /** Changes of members, leaders and keyspaces, and compaction. Includes {@link #OBSERVE}. */
    OPERATE,
    /** The right to take snapshots, which contain all data. Includes {@link #OBSERVE}. */
    BACKUP,
    /** Everything, including changes to users and roles. */
    ROOT,
    /** A right that a newer server has reported, and that this client does not know. */
    OTHER;

    /** Whether the right is granted on keys, as opposed to the whole cluster. */
    public boolean isOfKeys() {
        return this == READ || this == WRITE || this == LOCK;
    }
}
