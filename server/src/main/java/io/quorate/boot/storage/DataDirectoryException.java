package io.quorate.boot.storage;

import io.quorate.replica.journal.JournalCorruptException;

import java.io.IOException;
import java.nio.file.Path;

/** A node must not or cannot use a data directory. Nothing in it was changed. */
public final class DataDirectoryException extends IOException {

    private static final long serialVersionUID = 1L;

    DataDirectoryException(Path directory, String why) {
        super("data directory " + directory + ": " + why);
    }

    DataDirectoryException(Path directory, String why, Throwable cause) {
        super("data directory " + directory + ": " + why, cause);
    }

    /** The exception for a corrupt file. {@code consequence} says what kvd cannot do without it. */
    static DataDirectoryException corruptFile(Path directory, String file, String consequence) {
        return new DataDirectoryException(
                directory,
                "its file '"
                        + file
                        + "' is damaged, "
                        + consequence
                        + ". "
                        + JournalCorruptException.REPLACE_OR_RESTORE);
    }
}
