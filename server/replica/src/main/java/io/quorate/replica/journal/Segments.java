package io.quorate.replica.journal;

import io.quorate.core.engine.GroupId;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The open segments of a journal, oldest first. All but the last are full. The files of a few
 * released segments are kept as spares, because overwriting one saves filling a new file with
 * zeros.
 */
final class Segments {

    private final ArrayDeque<Segment> open;
    private final ArrayDeque<SpareSegment> spares = new ArrayDeque<>();
    private final int segmentBytes;
    private int sparesMax;

    Segments(List<Segment> found, int segmentBytes) {
        this.open = new ArrayDeque<>(found);
        this.segmentBytes = segmentBytes;
    }

    void add(Segment next) {
        open.addLast(next);
    }

    /** The number of the oldest segment. A new journal begins with 1. */
    long oldest() {
        return open.isEmpty() ? 1 : open.getFirst().number;
    }

    /** The number of the oldest segment with a needed entry, or else of the last segment. */
    long oldestInUse() {
        for (Segment segment : open) {
            if (segment.extents > 0) return segment.number;
        }
        return open.getLast().number;
    }

    /**
     * Deletes the segments below a number, oldest first and each durably. In any other order, a
     * crash could keep old entries but lose the later record that truncated them. A file that stays
     * as a spare gets a temporary name, so a restart deletes it.
     */
    void deleteBefore(long number, Disk disk) throws IOException {
        while (oldest() < number) {
            Segment gone = open.removeFirst();
            if (spares.size() < sparesMax && gone.bytes == segmentBytes) {
                String name = JournalFormat.tempName("spare-" + gone.number);
                spares.add(new SpareSegment(name, gone.file, gone.bytes, true));
                disk.rename(gone.name, name);
            } else {
                gone.file.close();
                disk.delete(gone.name);
            }
            disk.syncDirectory();
        }
    }

    /** Sets how many files of released segments are kept. True if it had to delete some. */
    boolean limitSpares(int count, Disk disk) throws IOException {
        boolean hasTooMany = spares.size() > count;
        sparesMax = count;
        while (spares.size() > count) {
            SpareSegment gone = spares.remove();
            gone.file().close();
            disk.delete(gone.name());
            disk.syncDirectory();
        }
        return hasTooMany;
    }

    boolean hasSpare() {
        return !spares.isEmpty();
    }

    SpareSegment takeSpare() {
        return spares.remove();
    }

    /** For each group, the log entries that prevent the deletion of full journal segments. */
    SortedMap<GroupId, SegmentBacklog> backlogs(JournalIndex groups) {
        var backlogs = new TreeMap<GroupId, SegmentBacklog>();
        groups.all().forEach((group, log) -> backlogs.put(group, backlog(log)));
        backlogs.values().removeIf(backlog -> backlog.marks().isEmpty());
        return backlogs;
    }

    private SegmentBacklog backlog(GroupIndex log) {
        Map<Long, Long> lastIndexes = log.lastIndexesBySegment();
        List<SegmentBacklog.Mark> marks = new ArrayList<>();
        long laterBytes = 0;
        for (Segment segment : open.reversed()) {
            Long index = lastIndexes.get(segment.number);
            if (index != null && laterBytes > 0)
                marks.add(new SegmentBacklog.Mark(index, laterBytes));
            laterBytes += segment == open.getLast() ? segment.end : segment.bytes;
        }
        return new SegmentBacklog(marks);
    }

    long bytes() {
        long bytes = 0;
        for (Segment segment : open) bytes += segment.bytes;
        return bytes;
    }

    void close() throws IOException {
        for (Segment segment : open) segment.file.close();
        for (SpareSegment spare : spares) spare.file().close();
    }
}
