package io.quorate.replica.digest;

import io.quorate.core.state.digest.ScrubScan;

/** Reads the rows of a store for a scrub, off the loop. */
public interface ScrubReads {

    /** How a scrub step ended: more rows remain, all are read, or the store was closed. */
    enum Progress {
        MORE,
        OVER,
        CLOSED
    }

    /** Scans this many more bytes. The result reaches {@link CorruptionChecker} as an input. */
    void scrub(ScrubScan scan, long bytes);
}
