package io.quorate.cli.move.source;

import java.util.function.BooleanSupplier;

/** An export or an import cannot go on, for another reason than the cluster or a failed disk. */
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

    /** Ends work that calls no member, and so would not notice Ctrl-C. */
    public static void check(BooleanSupplier isInterrupted) {
        if (isInterrupted.getAsBoolean()) throw new MoveException(Why.CANCELLED, "interrupted");
    }
}
