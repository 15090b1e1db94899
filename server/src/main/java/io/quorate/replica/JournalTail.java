package io.quorate.replica;

import io.quorate.core.engine.Entry;
import io.quorate.replica.journal.SegmentBacklog;

import java.util.ArrayDeque;

/**
 * Tracks the journal's retained tail: which index lies a given number of bytes before the last
 * applied one. It counts from the start of the process, so everything older is farther back.
 */
final class JournalTail {

    /** How many marks measure one tail. */
    private static final int MARKS_PER_TAIL = 16;

    /** For members that get a snapshot, this many tails are kept, unless the snapshot is larger. */
    private static final int TAILS_RETAINED = 8;

    private record Mark(long index, long total) {}

    private final long tailBytes;
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();
    private long total;
    private long markedTotal;
    private long droppedIndex;
    private long expiredIndex;

    JournalTail(long tailBytes) {
        this.tailBytes = tailBytes;
    }

    /**
     * @param snapshotBytes the size of the snapshot for whose receivers more is kept
     */
    void applied(Entry entry, long snapshotBytes) {
        total += entry.bytes();
        if (total - markedTotal < tailBytes / MARKS_PER_TAIL) return;
        markedTotal = total;
        marks.add(new Mark(entry.index(), total));
        for (Mark mark : marks) {
            if (total - mark.total() < tailBytes) break;
            droppedIndex = Math.max(droppedIndex, mark.index());
        }
        while (total - marks.peek().total() >= retainedBytes(snapshotBytes)) {
            expiredIndex = Math.max(expiredIndex, marks.poll().index());
        }
    }

    /** Counts what all groups have written after the entries of this one. */
    void overtaken(SegmentBacklog backlog, long snapshotBytes) {
        droppedIndex = Math.max(droppedIndex, backlog.indexBehind(tailBytes));
        expiredIndex = Math.max(expiredIndex, backlog.indexBehind(retainedBytes(snapshotBytes)));
    }

    private long retainedBytes(long snapshotBytes) {
        return Math.max(TAILS_RETAINED * tailBytes, snapshotBytes);
    }

    /** The last index that lies before the tail; 0 if none is known. */
    long droppedIndex() {
        return droppedIndex;
    }

    /** The last index that is so old that the journal does not keep it for anyone. */
    long expiredIndex() {
        return expiredIndex;
    }
}
