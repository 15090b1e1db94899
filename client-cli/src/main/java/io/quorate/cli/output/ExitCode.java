package io.quorate.cli.output;

public final class ExitCode {

    /** The command succeeded. */
    public static final int DONE = 0;

    /** The key does not exist, or the cluster refused the command. Nothing was changed. */
    public static final int NOT_FOUND_OR_REFUSED = 1;

    /** The command line is wrong. kvctl sent nothing. */
    public static final int USAGE = 2;

    /** No member could be reached, or none could serve the command. Nothing was changed. */
    public static final int UNREACHABLE = 3;

    /** The write may have taken effect, or may still do so. */
    public static final int OUTCOME_UNKNOWN = 4;

    /** I/O failed on stdin, stdout or a file. Changes already made in the cluster remain. */
    public static final int BROKEN_STREAM = 5;

    /** A transaction's condition was false, so the cluster ran its {@code else} branch. */
    public static final int COMPARE_FAILED = 6;

    /** {@code kvctl verify} found that the cluster violated a consistency guarantee. */
    public static final int VIOLATED = 7;

    /** A checker reached its limit and could not decide whether the cluster broke a guarantee. */
    public static final int UNDECIDED = 8;

    /**
     * kvctl held a lock, or was the leader of an election, and then lost the lock or leadership.
     */
    public static final int LOST = 9;

    /** The key has several values (siblings) from concurrent writes. */
    public static final int CONFLICT = 10;

    private ExitCode() {}
}
