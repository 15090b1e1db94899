package io.quorate.boot.exit;

import io.quorate.wire.FileFailures;

import java.nio.file.AccessDeniedException;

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

    /** Takes the message from the cause, by {@link #describe}. */
    public StartupException(Exception cause) {
        super(describe(cause), cause);
    }

    /**
     * A failure's message for the operator. That of a file operation has the file and the cause.
     */
    public static String describe(Exception failure) {
        String message = FileFailures.message(failure);
        return failure instanceof AccessDeniedException
                ? message + "; check its owner and mode against the user who runs kvd"
                : message;
    }
}
