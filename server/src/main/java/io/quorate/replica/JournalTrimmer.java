package io.quorate.replica;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.replica.api.Flusher;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.journal.SegmentBacklog;

import java.util.function.LongSupplier;

/**
 * Log compaction: decides when to flush the state machine, and how much of the journal may then be
 * trimmed. An entry may go once it is durably applied here, and once no other member will request
 * it or it lies behind the tail that is kept for lagging members. For a member that gets a
 * snapshot, the journal keeps everything after the snapshot until the member has caught up, but at
 * most as many bytes as the snapshot has, because another snapshot costs no more than that. If the
 * disk has no space for new entries, it keeps nothing extra.
 *
 * <p>All these distances also count what other groups write. So they bound the node's journal, and
 * what the node replays at a restart.
 */
final class JournalTrimmer {

    /** The members that get a snapshot, or have just got one. */
    interface SnapshotReceivers {

        /**
         * The journal must keep everything after this index for them; the highest possible value if
         * there are none.
         */
        long neededIndex();

        /** The size of the snapshot. */
        long snapshotBytes();
    }

    private final GroupId group;
    private final JournalPort journal;
    private final Flusher flusher;
    private final ReplicaLimits limits;
    private final SnapshotReceivers receivers;
    private final LongSupplier neededIndex;
    private final JournalTail tail;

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
        this.neededIndex = () -> hasSpace ? receivers.neededIndex() : Long.MAX_VALUE;
        this.tail = new JournalTail(limits.journalTailBytes());
    }

    void applied(Entry entry) {
        tail.applied(entry, receivers.snapshotBytes());
        appliedBytesSinceFlush += entry.bytes();
        if (appliedBytesSinceFlush >= limits.flushBytes() || entry.index() == overdueIndex)
            flushUpTo(entry.index());
    }

    /** Releases the entries that the node's journal has left far behind. */
    void trimBacklog(SegmentBacklog backlog) {
        tail.overtaken(backlog, receivers.snapshotBytes());
        lastOfBacklog = backlog.indexBehind(0);
        overdueIndex = backlog.indexBehind(limits.flushBytes());
        if (overdueIndex > durableApplied) flushUpTo(overdueIndex);
        release();
    }

    /** Flushes an entry that is applied, now or after the flush that is under way. */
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

    /** The disk has run out of space for the log, or has free space again. */
    void spaceChanged(boolean isAvailable) {
        hasSpace = isAvailable;
        if (isAvailable) return;
        // An engine keeps the last entry that all hold, which in an idle group keeps the whole
        // tail.
        if (releasedByEngine + 1 == lastOfBacklog) releasedByEngine++;
        release();
    }

    /**
     * A snapshot has replaced the state, so the log up to its end is not needed any more. The
     * journal may also begin after an older snapshot of this node, which is useless from now on.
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
        long behindTail = Math.min(tail.droppedIndex(), neededIndex.getAsLong());
        long unneeded = Math.max(releasedByEngine, Math.max(behindTail, tail.expiredIndex()));
        long index = Math.min(durableApplied, unneeded);
        if (index <= releasedToJournal) return;
        releasedToJournal = index;
        journal.release(group, index);
    }
}
