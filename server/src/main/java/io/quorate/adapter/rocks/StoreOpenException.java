package io.quorate.adapter.rocks;

import java.io.IOException;
import java.nio.file.Path;

/** A store cannot be opened. Nothing in its directory was changed. */
public final class StoreOpenException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Why the store could not be opened. */
    public enum Reason {
        /** The directory is already open, in this process or another. */
        LOCKED,
        /** Files are corrupt or missing. The node has to get the state from the other members. */
        CORRUPT,
        /** The store was written by a newer release. */
        NEWER,
        /** The directory cannot be read or written. */
        NOT_ACCESSIBLE
    }

    private final Reason reason;

    StoreOpenException(Reason reason, Path directory, String detail, Throwable cause) {
        super("cannot open the store in " + directory + ": " + detail, cause);
        this.reason = reason;
    }

    /** The reason. */
    public Reason reason() {
        return reason;
    }
}
