package io.quorate.core.store;

/**
 * The column families of the store, each sorted separately. Each family adds a file to every flush,
 * so there are only these four. New kinds of rows go into {@link #META} under their own prefix.
 */
public enum ColumnFamily {
    /** Key to its live version. A delete removes the row. */
    LATEST,
    /**
     * Maps (key, superseding revision) to the change that has the superseded version, but only for
     * some versions.
     */
    HISTORY,
    /** (Revision, ordinal) to the key that it changed and the version that it superseded. */
    CHANGES,
    /** The few rows of the state machine itself, by key prefix. */
    META
}
