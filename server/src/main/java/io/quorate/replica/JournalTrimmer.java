package io.quorate.replica;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.replica.api.Flusher;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.journal.SegmentBacklog;

import java.util.ArrayDeque;

/**
 * Log compaction: decides when to flush the state machine, and how much of the journal (write-ahead
 * log) to trim. An entry can be trimmed once it is durably applied here, and either no member needs
 * it or it is older than the tail kept for lagging members. For a snapshot receiver, the entries
 * after the snapshot are kept until it has caught up, but only up to the snapshot's size, beyond
 * which a new snapshot is cheaper. A full disk keeps nothing extra.
 *
 * <p>All these sizes include what other groups write, so they bound the node's whole journal and
 * its replay at a restart.
 */
final class JournalTrimmer {

    /** The members that are receiving a snapshot, or are catching up after one. */
    interface SnapshotReceivers {

        /** Snapshot receivers need all entries after this index; Long.MAX_VALUE if none do. */
        long neededIndex();

        /** The size in bytes of the last snapshot that this node took. */
        long snapshotBytes();
    }

    private final GroupId group;
    private final JournalPort journal;
    private final Flusher flusher;
    private final ReplicaLimits limits;
    private final SnapshotReceivers receivers;

    private final Tail tail;

    private long appliedBytesSinceFlush;
    private boolean isFlushing;
    private long overdueIndex;
    private long urgentIndex;
    private long lastOfBacklog;
    private long durableApplied;
    private long releasedByEngine;
    private long releasedToJournal;
    private boolean hasSpace = true;

    JournalTrimmer(
            GroupId group,
            JournalPort journal,
            Flusher flusher,
            ReplicaLimits limits,
            SnapshotReceivers receivers) {
        this.group = group;
        this.journal = journal;
        this.flusher = flusher;
        this.limits = limits;
        this.receivers = receivers;

        this.tail = new Tail(limits.journalTailBytes());
    }

    void applied(Entry entry) {
        tail.applied(entry, receivers.snapshotBytes());
        appliedBytesSinceFlush += entry.bytes();
        if (appliedBytesSinceFlush >= limits.flushBytes() || entry.index() == overdueIndex)
            flushUpTo(entry.index());
    }

    /** Flushes and releases this group's entries that pin old segments of the shared journal. */
    void trimBacklog(SegmentBacklog backlog) {
        tail.overtaken(backlog, receivers.snapshotBytes());
        lastOfBacklog = backlog.indexBehind(0);
        overdueIndex = backlog.indexBehind(limits.flushBytes());
        if (overdueIndex > durableApplied) flushUpTo(overdueIndex);
        release();
    }

    /** Flushes the store up to an applied index, now or after the flush in progress. */
    void flushSoon(long index) {
        urgentIndex = isFlushing ? index : 0;
        flushUpTo(index);
    }

    private void flushUpTo(long index) {
        if (isFlushing) return;
        isFlushing = true;
        appliedBytesSinceFlush = 0;
        flusher.flushUpTo(index);
    }

    void flushed(LogId durable) {
        isFlushing = false;
        durableApplied = Math.max(durableApplied, durable.index());
        if (urgentIndex != 0) flushSoon(urgentIndex);
        release();
    }

    void released(long index) {
        releasedByEngine = Math.max(releasedByEngine, index);
        release();
    }

    /** Records that the disk has run out of space for the log, or has free space again. */
    void spaceChanged(boolean isAvailable) {
        hasSpace = isAvailable;
        if (isAvailable) return;
        // The engine holds on to its last entry. Release that too, or an idle group would keep all
        // later journal segments from being deleted.
        if (releasedByEngine + 1 == lastOfBacklog) releasedByEngine++;
        release();
    }

    /**
     * Records that a snapshot was installed, so the log up to its index is no longer needed. The
     * journal may also begin after an older snapshot of this node, which is now obsolete.
     */
    void installed(LogId base) {
        durableApplied = base.index();
        releasedToJournal = Math.max(releasedToJournal, base.index());
        appliedBytesSinceFlush = 0;
    }

    /** The last index that the journal has dropped or was told to drop. */
    long releasedIndex() {
        return releasedToJournal;
    }

    private void release() {
        long needed = hasSpace ? receivers.neededIndex() : Long.MAX_VALUE;
        long behindTail = Math.min(tail.droppedIndex, needed);
        long unneeded = Math.max(releasedByEngine, Math.max(behindTail, tail.expiredIndex));
        long index = Math.min(durableApplied, unneeded);
        if (index <= releasedToJournal) return;
        releasedToJournal = index;
        journal.submit(new Request.Release(group, index));
    }

    /**
     * Tracks the tail of the journal that is retained for lagging members: finds the index that
     * lies a given number of bytes before the last applied entry. Counting starts with the process,
     * so all older entries count as further back.
     */
    private static final class Tail {

        /**
         * How many (index, byte count) samples are taken over the length of the tail, the bytes
         * kept for lagging members.
         */
        private static final int MARKS_PER_TAIL = 16;

        /**
         * For snapshot receivers, the journal retains this many times its normal tail (the bytes
         * kept for lagging members), or the snapshot's size if larger.
         */
        private static final int TAILS_RETAINED = 8;

        private record Mark(long index, long total) {}

        private final long tailBytes;
        private final ArrayDeque<Mark> marks = new ArrayDeque<>();
        private long total;
        private long markedTotal;

        /** The last index that lies before the tail; 0 if none is known. */
        private long droppedIndex;

        /** The last index that is too old to be retained even for snapshot receivers. */
        private long expiredIndex;

        Tail(long tailBytes) {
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
         * Moves the start of the retained tail forward, counting the bytes that all groups have
         * written to the shared journal after this group's entries.
         */
        void overtaken(SegmentBacklog backlog, long snapshotBytes) {
            droppedIndex = Math.max(droppedIndex, backlog.indexBehind(tailBytes));
            expiredIndex =
                    Math.max(expiredIndex, backlog.indexBehind(retainedBytes(snapshotBytes)));
        }

        private long retainedBytes(long snapshotBytes) {
            return Math.max(TAILS_RETAINED * tailBytes, snapshotBytes);
        }
    }
}
