package io.quorate.core.access;

/** What a grant allows. The positions are stored, so new ones go to the end. */
public enum Right {
    READ,
    WRITE,
    /** The locks and elections whose names are among the keys, and their fences. */
    LOCK,
    /** One's own leases. */
    LEASE,
    OBSERVE,
    OPERATE,
    BACKUP,
    ROOT;

    /** Whether a grant of this right names keys. */
    public boolean isOfKeys() {
        return this == READ || this == WRITE || this == LOCK;
    }

    /** Whether this right allows all that another does. */
    boolean includes(Right other) {
        return this == other
                || this == ROOT
                || (other == OBSERVE && (this == OPERATE || this == BACKUP));
    }
}
