package io.quorate.boot.exit;

/** A node cannot start. Nothing is left running. */
public final class StartupException extends Exception {

    private static final long serialVersionUID = 1L;

    /** The message is one line for the operator: what is wrong, and what to do. */
    public StartupException(String why) {
        super(why);
    }

    public StartupException(String why, Throwable cause) {
        super(why, cause);
    }
}
