package io.quorate.replica.journal;

import java.util.List;

/**
 * The full journal segments that cannot be deleted because they hold one group's entries. The
 * journal deletes segments oldest first. So one old entry also keeps all later segments on disk,
 * whichever group wrote them.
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

    /**
     * The group's highest log index that is followed by at least {@code bytes} of journal data from
     * all groups; 0 if there is none.
     */
    public long indexBehind(long bytes) {
        return marks.stream()
                .filter(mark -> mark.laterBytes() >= bytes)
                .mapToLong(Mark::index)
                .max()
                .orElse(0);
    }
}
