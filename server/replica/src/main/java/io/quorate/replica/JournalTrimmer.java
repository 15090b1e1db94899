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
 * log) to trim. An entry is trimmed once it is durably applied here and no member needs it.
 *
 * <p>Only a limited number of bytes is kept for lagging members. For a member that is receiving a
 * snapshot, the limit rises to the snapshot's size, unless the disk is full. Beyond that size,
 * sending a new snapshot is cheaper than sending the entries. Both limits count the writes of all
 * groups, so they bound the node's whole journal and its replay at a restart.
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

    /** Flushes the store, and releases this group's old entries that pin journal segments. */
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
        // The consensus engine never allows its last entry to be trimmed. On a full disk, trim it
        // anyway: otherwise an idle group's last entry would pin its journal segment and all later
        // ones.
        if (releasedByEngine + 1 == lastOfBacklog) releasedByEngine++;
        release();
    }

    /**
     * Records that a snapshot was installed, so the log up to its index is no longer needed. That
     * index counts as trimmed, so that this node stops offering its own older snapshots.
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
     * Finds where the journal's tail begins. The tail is the newest bytes, which are kept for
     * lagging members. Entries written before this process started are treated as if they were
     * written at startup.
     */
    private static final class Tail {

        /**
         * The tail is split into about this many parts of equal size. The journal is trimmed only
         * at the end of a part (a mark), so more parts make trimming more precise.
         */
        private static final int MARKS_PER_TAIL = 16;

        /**
         * A member that is receiving a snapshot also needs the log entries after it. So this many
         * times as much log is kept for it as for a member that merely lags. If the snapshot has
         * more bytes than that, as many bytes of log are kept as the snapshot has.
         */
        private static final int TAILS_RETAINED = 8;

        private record Mark(long index, long total) {}

        private final long tailBytes;
        private final ArrayDeque<Mark> marks = new ArrayDeque<>();
        private long total;
        private long markedTotal;

        /** Entries up to this index are too old to keep for lagging members; 0 if unknown. */
        private long droppedIndex;

        /** Entries up to this index are too old to keep, even for a member receiving a snapshot. */
        private long expiredIndex;

        Tail(long tailBytes) {
            this.tailBytes = tailBytes;
        }

        /**
         * Counts an applied entry's bytes, and advances the indexes up to which the log may be
         * trimmed. {@code snapshotBytes} is the size of the snapshot being sent. At least that much
         * log is kept, so that the snapshot's receiver can catch up.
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
         * Updates which of this group's entries are too old to keep. Age is measured by the bytes
         * written to the shared journal after an entry, so other groups' writes age it too.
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
