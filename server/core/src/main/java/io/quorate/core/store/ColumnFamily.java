package io.quorate.core.store;

/**
 * The column families of the store, each sorted separately. Each family adds a file to every flush,
 * so there are only these five. New kinds of rows go into {@link #META} under their own prefix.
 */
public enum ColumnFamily {
    /** Maps a key to its current version. A delete removes the row. */
    LATEST,
    /** A sparse index from a key to the rows of {@link #CHANGES} that hold its old versions. */
    HISTORY,
    /** Maps (revision, ordinal) to the changed key and the version that was superseded. */
    CHANGES,
    /** The state machine's own metadata, separated by key prefix. */
    META,
    /**
     * Maps (revision, ordinal) to the large value that this change wrote. A store has this family
     * only once {@link Store#separates} has returned true. It is last, because the ordinals of the
     * others are part of the digest.
     */
    VALUES
}
