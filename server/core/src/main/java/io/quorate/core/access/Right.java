package io.quorate.core.access;

/** The permission that a grant gives. Ordinals are stored, so add new ones at the end. */
public enum Right {
    READ,
    WRITE,
    /** Use the locks and elections whose names are in the key range, and their fencing tokens. */
    LOCK,
    /** Create and use the user's own leases. */
    LEASE,
    OBSERVE,
    OPERATE,
    BACKUP,
    ROOT;

    /** Whether a grant of this permission applies to a key range. */
    public boolean isOfKeys() {
        return this == READ || this == WRITE || this == LOCK;
    }

    boolean includes(Right other) {
        return this == other
                || this == ROOT
                || (other == OBSERVE && (this == OPERATE || this == BACKUP));
    }
}
