package io.quorate.boot;

/** A node cannot start. Nothing is left running. */
public final class CannotStart extends Exception {

    private static final long serialVersionUID = 1L;

    /** Takes one line for the operator: what is wrong, and what to do. */
    public CannotStart(String why) {
        super(why);
    }

    /** Takes the message and its cause. */
    public CannotStart(String why, Throwable cause) {
        super(why, cause);
    }
}
