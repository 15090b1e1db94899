package io.quorate.replica;

import io.quorate.core.engine.Entry;
import io.quorate.replica.journal.SegmentBacklog;

import java.util.ArrayDeque;

/**
 * Tracks the tail of the journal that is retained for lagging members: finds the index that lies a
 * given number of bytes before the last applied entry. Counting starts with the process, so all
 * older entries count as further back.
 */
final class JournalTail {

    /**
     * How many (index, byte count) samples are taken over the length of the tail, the bytes kept
     * for lagging members.
     */
    private static final int MARKS_PER_TAIL = 16;

    /**
     * For snapshot receivers, the journal retains this many times its normal tail (the bytes kept
     * for lagging members), or the snapshot's size if larger.
     */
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
     * @param snapshotBytes the size of the snapshot being sent, which extends the retention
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

    /**
     * Moves the start of the retained tail forward, counting the bytes that all groups have written
     * to the shared journal after this group's entries.
     */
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

    /** The last index that is too old to be retained even for snapshot receivers. */
    long expiredIndex() {
        return expiredIndex;
    }
}
