package io.quorate.cli.backup;

import io.quorate.cli.output.ExitCode;

import java.io.IOException;

/** Ends a command of {@code kvctl backup} with exit code 1 or 8. Other I/O errors end it with 5. */
final class BackupError extends IOException {

    private static final long serialVersionUID = 1L;

    /** The reason used when a check could not determine whether a backup is restorable. */
    static final String NOT_CHECKED = "NOT_CHECKED";

    private final String reason;

    BackupError(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** The reason in the JSON form of the error. */
    String reason() {
        return reason;
    }

    int exitCode() {
        return reason.equals(NOT_CHECKED) ? ExitCode.UNDECIDED : ExitCode.NOT_FOUND_OR_REFUSED;
    }
}
