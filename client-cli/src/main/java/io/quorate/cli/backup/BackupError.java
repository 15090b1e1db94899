package io.quorate.cli.backup;

import io.quorate.cli.output.ExitCode;

import java.io.IOException;

/**
 * An error that ends a {@code kvctl backup} command with exit code 1 (not found, or refused) or 8
 * (a check could not decide whether the backup is restorable). Any other {@code IOException} gives
 * exit code 5.
 */
final class BackupError extends IOException {

    private static final long serialVersionUID = 1L;

    /** The reason used when a check could not determine whether a backup is restorable. */
    static final String NOT_CHECKED = "NOT_CHECKED";

    private final String reason;

    BackupError(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** The error's code, such as {@link #NOT_CHECKED}. JSON output shows it as the reason. */
    String reason() {
        return reason;
    }

    int exitCode() {
        return reason.equals(NOT_CHECKED) ? ExitCode.UNDECIDED : ExitCode.NOT_FOUND_OR_REFUSED;
    }
}
