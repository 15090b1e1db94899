package io.quorate.replica.journal;

import java.util.Optional;

/**
 * Preallocates the next segment, off the journal's thread, and retries while the disk has no space.
 */
public interface SegmentPreallocator {

    /** Requests one more segment. */
    void request();

    /** Returns the prepared segment, if there is one. The caller then owns it. */
    Optional<SpareSegment> take();

    /** Whether the last attempt failed. */
    boolean isFailing();
}
