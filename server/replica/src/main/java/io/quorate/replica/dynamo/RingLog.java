package io.quorate.replica.dynamo;

import io.quorate.core.Alarm;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.journal.JournalQueue.Request;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a quorum keyspace's entries to the journal, and applies them to the store. Entries from
 * before a restart are replayed first.
 */
final class RingLog {

    /** The byte limit for one call of {@code apply}, and for one journal fetch. */
    private static final int TURN_BYTES_MAX = 2 << 20;

    private static final long STALL_NANOS = 10_000_000;

    private final GroupId group;
    private final Store store;
    private final RingStore rows;
    private final StoreBatch batch;
    private final JournalPort journal;
    private final RingFlusher flusher;
    private final int fragmentBytesMax;
    private final RedoFragments pieces = new RedoFragments();
    private final ArrayDeque<Entry> unapplied = new ArrayDeque<>();
    private final List<JournalRecord> beforeNext = new ArrayList<>();

    /**
     * The last log index written before this process started. Each journal write since then holds
     * one entry, and is numbered from 1. So write n holds the entry at {@code recoveredIndex + n}.
     */
    private final long recoveredIndex;

    private long lastIndex;
    private long syncedIndex;
    private long appliedIndex;
    private long journalledVersion = -1;

    /**
     * Whether the journal has lost entries. Writing the next entry clears the journal's mark of the
     * loss. So that entry must record the loss in the replica's state, or it would be forgotten.
     */
    private boolean hasHole;

    /** Whether the next new entry records a salvage's loss, and so replaces the salvage's mark. */
    private boolean isSalvaged;

    private boolean isFetching;
    private boolean isStalled;

    RingLog(
            GroupId group,
            Store store,
            RingStore rows,
            RecoveredState recovered,
            JournalPort journal,
            RingFlusher flusher,
            RingLimits limits) {
        this.group = group;
        this.store = store;
        this.rows = rows;
        this.batch = store.batch();
        this.journal = journal;
        this.flusher = flusher;
        this.fragmentBytesMax = limits.pageBytes() + limits.pageBytes() / 2;
        hasHole = recovered.hole().isPresent();
        appliedIndex = recovered.base().index();
        if (recovered.tailFollows()) unapplied.addAll(recovered.tail());
        else beforeNext.add(new JournalRecord.Rebased(recovered.base()));
        long last = appliedIndex;
        for (LogId skipped : recovered.skipped().lastOfTerms())
            last = Math.max(last, skipped.index());
        recoveredIndex = unapplied.stream().mapToLong(Entry::index).reduce(last, Math::max);
        lastIndex = recoveredIndex;
        syncedIndex = recoveredIndex;
    }

    boolean hasRecovered() {
        return appliedIndex >= recoveredIndex;
    }

    /** Whether the store is a {@link RingSalvage}. If so, the next entry must record the loss. */
    boolean takeSalvageMark() {
        isSalvaged = RingSalvage.isSalvaged(store);
        return isSalvaged;
    }

    void append(RingEffect.Persist persist) {
        RedoFragments.split(RedoRecord.encode(persist, journalledVersion), fragmentBytesMax)
                .forEach(this::append);
        journalledVersion = persist.metadata().ring().version();
    }

    private void append(Bytes payload) {
        Entry entry = Entry.command(RingStore.TERM, ++lastIndex, payload);
        unapplied.add(entry);
        List<JournalRecord> records = new ArrayList<>(beforeNext);
        records.add(new JournalRecord.Written(List.of(entry)));
        if (hasHole && RedoFragments.completes(payload)) {
            records.add(new JournalRecord.Repaired());
            hasHole = false;
        }
        beforeNext.clear();
        var persist = new Effect.Persist(lastIndex - recoveredIndex, records);
        journal.submit(new Request.Persist(group, persist));
    }

    void onPersisted(long ticket) {
        syncedIndex = recoveredIndex + ticket;
    }

    void onFetched(List<Entry> entries) {
        InvariantViolation.require(
                !entries.isEmpty(), "%s lacks entry %s", group, appliedIndex + 1);
        isFetching = false;
        entries.reversed().forEach(unapplied::addFirst);
    }

    /**
     * Applies the fsynced entries to the store. Runs {@code onApplied} after each complete change,
     * except for the changes that are replayed at startup.
     */
    void apply(Runnable onApplied) {
        for (long bytes = 0; bytes < TURN_BYTES_MAX && hasWork(); ) {
            long nextHeld = unapplied.isEmpty() ? lastIndex + 1 : unapplied.element().index();
            if (nextHeld > appliedIndex + 1) {
                isFetching = true;
                long from = appliedIndex + 1;
                var fetch = new Effect.FetchEntries(from, from, nextHeld - 1, TURN_BYTES_MAX);
                journal.submit(new Request.Fetch(group, fetch));
                return;
            }
            isStalled = !tryApply(unapplied.element());
            if (isStalled) return;
            Entry entry = unapplied.remove();
            appliedIndex = entry.index();
            bytes += entry.bytes();
            if (appliedIndex > recoveredIndex && RedoFragments.completes(entry.payload()))
                onApplied.run();
        }
    }

    /**
     * Applies a log entry; returns false if the store is stalled. A large redo record is split over
     * several entries. If a crash lost some of those entries, the surviving entries change no rows.
     * The applied index still advances past them, so that the journal can release them.
     */
    private boolean tryApply(Entry entry) {
        Bytes payload = entry.payload();
        if (RedoFragments.completes(payload))
            return tryWrite(entry.index(), pieces.completedBy(payload));
        if (entry.index() == recoveredIndex) return tryWrite(entry.index(), RedoRecord.NOTHING);
        pieces.add(payload);
        return true;
    }

    private boolean tryWrite(long index, Bytes redo) {
        RedoRecord.replay(index, redo, batch);
        if (isSalvaged) batch.delete(ColumnFamily.META, RingStoreLayout.SALVAGED);
        boolean isWritten = store.write(batch);
        batch.clear();
        if (!isWritten) return false;
        isSalvaged = false;
        rows.written(redo);
        pieces.clear();
        flusher.onApplied(index, Entry.OVERHEAD_BYTES + redo.size());
        return true;
    }

    private boolean hasWork() {
        return appliedIndex < syncedIndex && !isFetching;
    }

    void arm(Alarm alarm) {
        if (hasWork()) alarm.after(isStalled ? STALL_NANOS : 0);
    }
}
