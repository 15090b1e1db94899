package io.quorate.cli.move.source;

import java.util.function.BooleanSupplier;

/** An export or import has failed, for a reason other than a cluster error or an I/O error. */
public final class MoveException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** The reason for the failure. With {@code -o json}, kvctl prints these names. */
    public enum Why {
        NO_FILE,
        FILE_EXISTS,
        NOT_SOUND,
        CANNOT_RESUME,
        KEYSPACE_NOT_FOUND,
        KEYSPACE_FULL,
        TOO_MANY_LEASES,
        UNFIT_KEYSPACE,
        ETCD_IS_WRITTEN,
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

    /** Throws if Ctrl-C was pressed. Local work must poll this: Ctrl-C cancels only RPCs. */
    public static void check(BooleanSupplier isInterrupted) {
        if (isInterrupted.getAsBoolean()) throw new MoveException(Why.CANCELLED, "interrupted");
    }
}
