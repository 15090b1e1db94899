package io.quorate.boot.storage;

import java.io.IOException;
import java.nio.file.Path;

/** A node must not or cannot use a data directory. Nothing in it was changed. */
public final class DataDirectoryException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Why the data directory cannot be used. */
    public enum Reason {
        /** The path is no directory. */
        NOT_A_DIRECTORY,
        /** The directory cannot be created, read or written. */
        NOT_WRITABLE,
        /** The directory has files, but no data of a node. */
        FOREIGN,
        /** The directory already holds a node's data, but a new one was needed. */
        IN_USE,
        /** Another process has the directory open. */
        LOCKED,
        /** Other users can write to the directory, and kvd cannot change that. */
        EXPOSED,
        /** The directory was written by a newer release. */
        NEWER,
        /** The directory belongs to another node. */
        ANOTHER_NODE,
        /** The directory belongs to another cluster. */
        ANOTHER_CLUSTER,
        /** The directory was written by another consensus engine. */
        ANOTHER_ENGINE,
        /** A part of the directory is missing or unreadable. */
        DAMAGED
    }

    private final Reason reason;

    DataDirectoryException(Reason reason, Path directory, String why) {
        super("data directory " + directory + ": " + why);
        this.reason = reason;
    }

    DataDirectoryException(Reason reason, Path directory, String why, Throwable cause) {
        super("data directory " + directory + ": " + why, cause);
        this.reason = reason;
    }

    /** The reason. */
    public Reason reason() {
        return reason;
    }
}
