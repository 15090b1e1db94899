package io.quorate.replica.digest;

import io.quorate.core.state.digest.DigestScan;

/** Reads the rows of a store for a scrub, off the loop. */
public interface ScrubReads {

    /** The progress of a scan. */
    enum Progress {
        MORE,
        OVER,
        /** The store was closed. */
        CLOSED
    }

    /** Scans this many more bytes. The result reaches {@link CorruptionChecker} as an input. */
    void scrub(DigestScan scan, long bytes);
}
