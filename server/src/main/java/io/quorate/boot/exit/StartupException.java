package io.quorate.boot.exit;

/** A node cannot start. Nothing is left running. */
public final class StartupException extends Exception {

    private static final long serialVersionUID = 1L;

    /** Takes one line for the operator: what is wrong, and what to do. */
    public StartupException(String why) {
        super(why);
    }

    /** Takes the message and its cause. */
    public StartupException(String why, Throwable cause) {
        super(why, cause);
    }
}
