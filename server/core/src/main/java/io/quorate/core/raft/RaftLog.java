package io.quorate.core.raft;

import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.RecoveredState;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The log (Figure 2). Its newest part is in memory, from the entry after {@link #base} on. It
 * tracks which entries were submitted to the disk, which are durable, and which are applied.
 * Applied entries may be evicted from memory, oldest first. While the state machine waits for a
 * snapshot, durable entries may be evicted too.
 *
 * <p>The entries are in a circular buffer, in which an index has the slot {@code index & mask}, so
 * appending allocates nothing.
 */
final class RaftLog {

    record Slice(long from, long to, int bytes, List<Entry> entries) {}

    private record PendingWrite(long ticket, long lastIndex) {}

    private static final int CAPACITY_MIN = 1024;

    private Entry[] ring = new Entry[CAPACITY_MIN];
    private LogId base;
    private LogId last;

    /** The unapplied entries that are only on disk. They precede the entries in memory. */
    private final UnloadedEntries unloaded;

    private long durableIndex;
    private long appliedIndex;
    private long unappliedBytes;
    private long cachedBytes;

    /** The first index that was not submitted to the disk yet. */
    private long unsubmittedFrom;

    /** Where the log on disk has to be truncated before the next write; 0 if nowhere. */
    private long truncateFrom;

    /** If present, the next write first resets the log on disk to begin after this entry. */
    private Optional<LogId> diskBase = Optional.empty();

    private final ArrayDeque<PendingWrite> pendingWrites = new ArrayDeque<>();
    private Slice lastSlice;

    RaftLog(RecoveredState recovered) {
        base = recovered.base();
        unloaded = new UnloadedEntries(base);
        appliedIndex = base.index();
        for (LogId ofTerm : recovered.skipped().lastOfTerms()) {
            unloaded.add(ofTerm);
            base = ofTerm;
        }
        last = base;
        unsubmittedFrom = base.index() + 1;
        if (recovered.tailFollows()) {
            for (Entry entry : recovered.tail()) append(entry);
        } else {
            diskBase = Optional.of(base);
        }
        durableIndex = last.index();
        unsubmittedFrom = last.index() + 1;
    }

    LogId last() {
        return last;
    }

    long lastIndex() {
        return last.index();
    }

    /** The index of the first entry in memory; the last index + 1 if no entry is in memory. */
    long firstIndex() {
        return base.index() + 1;
    }

    /** The highest index up to which the entries are fsynced. */
    long durableIndex() {
        return durableIndex;
    }

    /** The id of the last entry of this log that is durable on this node's disk. */
    LogId durableLast() {
        return idAt(durableIndex);
    }

    long appliedIndex() {
        return appliedIndex;
    }

    long unappliedBytes() {
        return unappliedBytes;
    }

    /** Whether the entry itself is in memory. */
    boolean holds(long index) {
        return index > base.index() && index <= last.index();
    }

    /** Whether the term of the entry is in memory. */
    boolean knowsTermAt(long index) {
        return index >= firstKnown() && index <= last.index();
    }

    private long firstKnown() {
        return unloaded.isEmpty() ? base.index() : unloaded.before().index();
    }

    long termAt(long index) {
        if (index == base.index()) return base.term();
        if (index < base.index() && index >= firstKnown()) return unloaded.termAt(index);
        return entry(index).term();
    }

    LogId idAt(long index) {
        return index == base.index() ? base : new LogId(termAt(index), index);
    }

    private Entry entry(long index) {
        InvariantViolation.require(
                holds(index), "index %d is not within (%d, %d]", index, base.index(), lastIndex());
        return ring[(int) index & (ring.length - 1)];
    }

    /** Appends at the end; terms never fall within a log. */
    void append(Entry entry) {
        InvariantViolation.require(
                entry.index() == last.index() + 1 && entry.term() >= last.term(),
                "%s does not follow %s",
                entry.id(),
                last);
        if (last.index() - base.index() == ring.length) grow();
        ring[(int) entry.index() & (ring.length - 1)] = entry;
        last = entry.id();
        cachedBytes += entry.bytes();
        unappliedBytes += entry.bytes();
        lastSlice = null;
    }

    private void grow() {
        var larger = new Entry[ring.length * 2];
        for (long i = base.index() + 1; i <= last.index(); i++) {
            larger[(int) i & (larger.length - 1)] = ring[(int) i & (ring.length - 1)];
        }
        ring = larger;
    }

    /**
     * Deletes the entry at an index and all later entries (Raft paper, section 5.3). A pending disk
     * write of a deleted entry may still complete, but does not make its index count as durable.
     */
    void truncate(long from) {
        InvariantViolation.require(
                from > appliedIndex && from > firstKnown(),
                "truncation from %d, but %d is applied",
                from,
                appliedIndex);
        for (long i = Math.max(from, base.index() + 1); i <= last.index(); i++) {
            int slot = (int) i & (ring.length - 1);
            cachedBytes -= ring[slot].bytes();
            unappliedBytes -= ring[slot].bytes();
            ring[slot] = null;
        }
        last = idAt(from - 1);
        if (last.index() < base.index()) {
            unloaded.endWith(last);
            base = last;
        }
        lastSlice = null;
        if (from < unsubmittedFrom) {
            truncateFrom = truncateFrom == 0 ? from : Math.min(truncateFrom, from);
            unsubmittedFrom = from;
        }
        durableIndex = Math.min(durableIndex, from - 1);
        clampPendingWrites(from - 1);
    }

    /** Caps pending writes at an index, so that removed entries never count as durable. */
    private void clampPendingWrites(long index) {
        for (int left = pendingWrites.size(); left > 0; left--) {
            PendingWrite write = pendingWrites.removeFirst();
            pendingWrites.add(new PendingWrite(write.ticket(), Math.min(write.lastIndex(), index)));
        }
    }

    /**
     * The state machine was replaced by one that has applied everything up to this entry. "If
     * existing log entry has same index and term as snapshot's last included entry, retain log
     * entries following it"; else "discard the entire log" (Figure 13, InstallSnapshot, rules 6 and
     * 7).
     */
    void rebase(LogId to) {
        boolean isHere = knowsTermAt(to.index()) && termAt(to.index()) == to.term();
        lastSlice = null;
        if (isHere) {
            while (base.index() < to.index()) dropFirst();
            unloaded.beginAfter(to);
            appliedIndex = to.index();
            durableIndex = Math.max(durableIndex, to.index());
            // If no entry after the snapshot has been submitted to the disk yet, the log on disk
            // can be reset without losing anything.
            if (unsubmittedFrom <= to.index()) rebaseDisk(to);
        } else {
            Arrays.fill(ring, null);
            unloaded.endWith(unloaded.before());
            base = to;
            last = to;
            appliedIndex = to.index();
            unappliedBytes = 0;
            cachedBytes = 0;
            rebaseDisk(to);
        }
    }

    private void rebaseDisk(LogId to) {
        diskBase = Optional.of(to);
        truncateFrom = 0;
        unsubmittedFrom = to.index() + 1;
        durableIndex = to.index();
        clampPendingWrites(to.index());
    }

    private void dropFirst() {
        int slot = (int) (base.index() + 1) & (ring.length - 1);
        Entry first = ring[slot];
        if (first.index() > appliedIndex) unappliedBytes -= first.bytes();
        cachedBytes -= first.bytes();
        base = first.id();
        ring[slot] = null;
        lastSlice = null;
    }

    /** The bytes in memory of the entries from one index to another, both included. */
    long bytes(long from, long to) {
        long bytes = 0;
        for (long i = Math.max(from, firstIndex()); i <= to; i++) bytes += entry(i).bytes();
        return bytes;
    }

    /**
     * Shrinks the entry cache while the state machine awaits a snapshot. Evicts entries that are on
     * disk, even if they are not applied yet.
     */
    void unload(long bytesMax) {
        while (cachedBytes > bytesMax && base.index() < durableIndex) {
            if (unloaded.isEmpty()) unloaded.beginAfter(base);
            dropFirst();
            if (base.index() > appliedIndex) unloaded.add(base);
        }
    }

    boolean hasUnsubmitted() {
        return diskBase.isPresent() || truncateFrom != 0 || unsubmittedFrom <= last.index();
    }

    /** Moves the changes not yet submitted to the disk into a list of journal records. */
    void takeUnsubmitted(List<JournalRecord> records) {
        if (diskBase.isPresent()) records.add(new JournalRecord.Rebased(diskBase.get()));
        if (truncateFrom != 0) records.add(new JournalRecord.Truncated(truncateFrom));
        if (unsubmittedFrom <= last.index()) {
            records.add(new JournalRecord.Written(slice(unsubmittedFrom, last.index()).entries()));
        }
        diskBase = Optional.empty();
        truncateFrom = 0;
        unsubmittedFrom = last.index() + 1;
    }

    /** Records the ticket (sequence number) of the journal write with the latest log changes. */
    void submittedUnder(long ticket) {
        pendingWrites.add(new PendingWrite(ticket, last.index()));
    }

    /** Records that the journal writes up to this ticket (sequence number) are durable. */
    void persisted(long ticket) {
        while (!pendingWrites.isEmpty() && pendingWrites.peekFirst().ticket() <= ticket) {
            durableIndex = Math.max(durableIndex, pendingWrites.removeFirst().lastIndex());
        }
    }

    /**
     * Marks entries up to this index as applied. Returns the size in memory of the entries that
     * were not marked before.
     */
    long applied(long index) {
        long bytes = bytes(appliedIndex + 1, index);
        if (!unloaded.isEmpty()) unloaded.beginAfter(idAt(index));
        unappliedBytes -= bytes;
        appliedIndex = index;
        return bytes;
    }

    /** The bytes of the applied entries that are in memory. */
    long appliedBytes() {
        return cachedBytes - unappliedBytes;
    }

    /**
     * Evicts the oldest applied entries from memory until the remaining applied ones fit in {@code
     * bytesMax}. Evicts none after the index {@code upTo}.
     */
    void trim(long bytesMax, long upTo) {
        while (appliedBytes() > bytesMax && base.index() < Math.min(upTo, appliedIndex))
            dropFirst();
    }

    /** The entries between two indexes, both included. The list is shared: do not change it. */
    Slice slice(long from, long to) {
        if (lastSlice != null && lastSlice.from() == from && lastSlice.to() == to) return lastSlice;
        return cut(from, to);
    }

    /** As many entries as fit into {@code bytesMax}, starting at {@code from}, but at least one. */
    Slice sliceWithin(long from, int bytesMax) {
        if (lastSlice != null
                && lastSlice.from() == from
                && lastSlice.to() == last.index()
                && lastSlice.bytes() <= bytesMax) {
            return lastSlice;
        }
        return cut(from, endWithin(from, last.index(), bytesMax));
    }

    /**
     * The last index of a batch that starts at {@code from}, ends no later than {@code limit}, and
     * fits in {@code bytesMax}. The first entry is included whatever its size. Returns {@code from
     * - 1} if the first entry is not in memory.
     */
    long endWithin(long from, long limit, int bytesMax) {
        if (!holds(from)) return from - 1;
        long to = from;
        long bytes = entry(from).bytes();
        while (to < limit && bytes + entry(to + 1).bytes() <= bytesMax) {
            bytes += entry(++to).bytes();
        }
        return to;
    }

    private Slice cut(long from, long to) {
        var entries = new Entry[(int) (to - from + 1)];
        int bytes = 0;
        for (int i = 0; i < entries.length; i++) {
            entries[i] = entry(from + i);
            bytes += entries[i].bytes();
        }
        List<Entry> list = Collections.unmodifiableList(Arrays.asList(entries));
        lastSlice = new Slice(from, to, bytes, list);
        return lastSlice;
    }

    /**
     * The last entry at or before {@code index} whose term is at most {@code term}, or else the
     * first known entry. Terms never fall within a log, so this is a binary search.
     */
    LogId lastUpTo(long index, long term) {
        long low = firstKnown();
        long high = Math.min(index, last.index());
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            if (termAt(middle) <= term) low = middle;
            else high = middle - 1;
        }
        return idAt(low);
    }
}
