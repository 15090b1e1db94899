package io.quorate.replica.journal;

import java.util.Optional;

/** Preallocates the journal's next segment on another thread, retrying while the disk is full. */
public interface SegmentPreallocator {

    void request();

    /** Returns the prepared segment, if there is one. The caller then owns it. */
    Optional<SpareSegment> take();

    /** Whether the last attempt to preallocate a segment failed. */
    boolean isFailing();

    /** Called after space was freed. Forgets a failure, and tries again at once. */
    default void recheck() {}
}
