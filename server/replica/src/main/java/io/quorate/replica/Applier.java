package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Applies committed entries to the state machine, in batches of bounded size. Entries queue here
 * while the store is stalled, and are retried in every turn of the event loop. They also queue
 * while {@link ApplyDelay} collects a larger batch.
 */
final class Applier {

    /** The most batches applied per event loop iteration. A full batch may take tens of ms. */
    private static final int BATCHES_PER_TURN_MAX = 8;

    /** The most apply work per event loop iteration: one full batch, about 30,000 small rows. */
    private static final long WORK_PER_TURN_MAX = Limits.APPLY_WORK_BYTES_MAX;

    /** The delay before a batch is retried on a stalled store. */
    private static final long STALL_NANOS = 5_000_000;

    private final KeyValueMachine state;
    private final ReplicaLimits limits;
    private final ApplyDelay delay;
    private final BooleanSupplier readsAwaitUnlock;
    private final ArrayDeque<Entry> committed = new ArrayDeque<>();
    private boolean isAbandoned;
    private int batches;
    private long work;

    Applier(
            KeyValueMachine state,
            ReplicaLimits limits,
            ApplyDelay delay,
            BooleanSupplier readsAwaitUnlock) {
        this.readsAwaitUnlock = readsAwaitUnlock;
        this.state = state;
        this.limits = limits;
        this.delay = delay;
    }

    void commit(List<Entry> entries) {
        committed.addAll(entries);
        delay.committed(entries);
    }

    /**
     * Stops applying and drops the queued entries, which the log delivers again once a snapshot has
     * replaced the state. Returns false if applying had already stopped.
     */
    boolean abandon() {
        boolean isFirstTime = !isAbandoned;
        isAbandoned = true;
        committed.clear();
        return isFirstTime;
    }

    /** Resumes applying after a snapshot install, and skips the entries up to its index. */
    void skipTo(long index) {
        isAbandoned = false;
        while (!committed.isEmpty() && committed.peek().index() <= index) committed.poll();
    }

    /** Whether the apply backlog is so long that the node should refuse new proposals. */
    boolean isOverloaded() {
        return committed.size() > limits.parkedEntriesMax();
    }

    boolean isIdle() {
        return committed.isEmpty();
    }

    void turnBegins() {
        batches = 0;
        work = 0;
    }

    /** Whether another batch of entries may be applied in this event loop iteration. */
    boolean isDue(long nowNanos) {
        return !delay.isActive(nowNanos) && hasTime();
    }

    private boolean hasTime() {
        return batches < BATCHES_PER_TURN_MAX && work < WORK_PER_TURN_MAX;
    }

    /**
     * Sets the alarm for applying the entries that are still queued. They are queued because they
     * are delayed, the last event loop iteration ran out of time, or the store is stalled.
     */
    void arm(Alarm alarm) {
        if (!delay.arm(alarm)) alarm.after(hasTime() ? STALL_NANOS : 0);
    }

    /** Applies a batch of waiting entries. Returns how many, or empty if the store is stalled. */
    Optional<Integer> applyBatch(long nowNanos, BiConsumer<Entry, Outcome> onApplied) {
        List<Entry> batch = nextBatch();
        Optional<List<Outcome>> outcomes = state.apply(batch);
        if (outcomes.isEmpty()) return Optional.empty();
        batches++;
        work += state.lastBatchCost();
        int count = outcomes.get().size();
        for (int i = 0; i < count; i++) {
            committed.poll();
            onApplied.accept(batch.get(i), outcomes.get().get(i));
        }
        if (committed.isEmpty()) delay.begin(nowNanos);
        return Optional.of(count);
    }

    /**
     * Whether an entry is a digest comparison. Such an entry ends its batch, because the comparison
     * needs the digest of the state right after it.
     */
    static boolean comparesDigests(Entry entry) {
        return entry.kind() == Entry.Kind.COMMAND && CommandCodec.comparesDigests(entry.payload());
    }

    /**
     * Whether an entry belongs to a cross-group transaction, and so may release locks. If reads
     * wait for locks, the apply batch ends after such an entry, so that they can be retried.
     */
    static boolean isAcrossGroups(Entry entry) {
        return entry.kind() == Entry.Kind.COMMAND && CommandCodec.isAcrossGroups(entry.payload());
    }

    private List<Entry> nextBatch() {
        boolean showsEachUnlock = readsAwaitUnlock.getAsBoolean();
        List<Entry> batch = new ArrayList<>(Math.min(committed.size(), limits.applyEntriesMax()));
        long bytes = 0;
        for (Entry entry : committed) {
            bytes += entry.bytes();
            boolean full =
                    batch.size() == limits.applyEntriesMax() || bytes > limits.applyBytesMax();
            if (full && !batch.isEmpty()) break;
            batch.add(entry);
            if (comparesDigests(entry) || (showsEachUnlock && isAcrossGroups(entry))) break;
        }
        return batch;
    }
}
