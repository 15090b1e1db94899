package io.quorate.adapter.rocks;

import java.io.IOException;
import java.nio.file.Path;

/** A store cannot be opened. Nothing in its directory was changed. */
public final class StoreOpenException extends IOException {

    private static final long serialVersionUID = 1L;

    /** The reasons. */
    public enum Reason {
        /** Another process, or another store of this one, has it open. */
        LOCKED,
        /** Files are corrupt or missing. The node has to get the state from the other members. */
        CORRUPT,
        /** A newer release wrote it. */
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
