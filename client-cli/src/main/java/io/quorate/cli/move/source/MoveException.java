package io.quorate.cli.move.source;

import java.util.function.BooleanSupplier;

/** An export or import has failed, for a reason other than a cluster error or an I/O error. */
public final class MoveException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** The reasons, by the names that scripts see. */
    public enum Why {
        NO_FILE,
        FILE_EXISTS,
        NOT_SOUND,
        CANNOT_RESUME,
        KEYSPACE_NOT_FOUND,
        KEYSPACE_FULL,
        TOO_MANY_LEASES,
        ETCD_REFUSED,
        ETCD_UNREACHABLE,
        CANCELLED
    }

    private final Why why;

    public MoveException(Why why, String message) {
        super(message);
        this.why = why;
    }

    public Why why() {
        return why;
    }

    /** Throws after Ctrl-C. It is for work that calls no member, and so would not notice. */
    public static void check(BooleanSupplier isInterrupted) {
        if (isInterrupted.getAsBoolean()) throw new MoveException(Why.CANCELLED, "interrupted");
    }
}
