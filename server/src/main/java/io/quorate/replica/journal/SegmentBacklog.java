package io.quorate.replica.journal;

import java.util.List;

/**
 * A group's entries that keep full segments from being deleted. The journal deletes segments only
 * from its oldest end, so one old entry keeps everything that any group has written after it.
 *
 * @param marks one for each such segment, the newest first
 */
public record SegmentBacklog(List<Mark> marks) {

    /**
     * One full segment that the group's entries keep from being deleted.
     *
     * @param index the group's highest log index in the segment
     * @param laterBytes the bytes that all groups have written after the segment
     */
    public record Mark(long index, long laterBytes) {}

    /** The highest index with at least this many journal bytes written after it; 0 if none. */
    public long indexBehind(long bytes) {
        return marks.stream()
                .filter(mark -> mark.laterBytes() >= bytes)
                .mapToLong(Mark::index)
                .max()
                .orElse(0);
    }
}
