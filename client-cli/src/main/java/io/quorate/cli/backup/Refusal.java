package io.quorate.cli.backup;

import java.io.IOException;

/** Ends a command of {@code kvctl backup} with exit code 1. Other I/O errors end it with 5. */
final class Refusal extends IOException {

    private static final long serialVersionUID = 1L;

    private final String reason;

    Refusal(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** The reason in the JSON form of the error. */
    String reason() {
        return reason;
    }
}
