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
import java.util.function.BooleanSupplier;

/**
 * Applies committed entries to the state machine, in batches of bounded size. While the store is
 * stalled, the entries wait here in order, and every turn offers them again. They also wait here
 * while {@link ApplyDelay} lets them accumulate.
 */
final class Applier {

    /** How many batches one turn applies. A full one may take tens of milliseconds. */
    private static final int BATCHES_PER_TURN_MAX = 8;

    /**
     * A turn applies no further batch once its batches have done the work of a full one: that is
     * 30,000 small rows, or tens of milliseconds.
     */
    private static final long WORK_PER_TURN_MAX = Limits.APPLY_WORK_BYTES_MAX;

    /** How long entries wait before they are offered to a stalled store again. */
    private static final long STALL_NANOS = 5_000_000;

    /** Receives each applied entry, in order. */
    interface Listener {
        void applied(Entry entry, Outcome outcome);
    }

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
     * Stops applying to this state. The log brings the waiting entries again when the state is
     * replaced.
     *
     * @return false if it had already stopped
     */
    boolean abandon() {
        boolean isFirstTime = !isAbandoned;
        isAbandoned = true;
        committed.clear();
        return isFirstTime;
    }

    /** Continues after the last entry of a new state. */
    void skipTo(long index) {
        isAbandoned = false;
        while (!committed.isEmpty() && committed.peek().index() <= index) committed.poll();
    }

    /** Whether so much waits for the store that the node should refuse new proposals. */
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

    /** Whether this turn may apply another batch. */
    boolean isDue(long nowNanos) {
        return !delay.isActive(nowNanos) && hasTime();
    }

    private boolean hasTime() {
        return batches < BATCHES_PER_TURN_MAX && work < WORK_PER_TURN_MAX;
    }

    /**
     * Entries still wait after a turn: they are delayed, the turn had no time left, or the store is
     * stalled.
     */
    void arm(Alarm alarm) {
        if (!delay.arm(alarm)) alarm.after(hasTime() ? STALL_NANOS : 0);
    }

    /**
     * Applies one batch of the waiting entries, as much as the state takes at once.
     *
     * @return how many entries were applied, or empty if the store is stalled
     */
    Optional<Integer> applyBatch(long nowNanos, Listener listener) {
        List<Entry> batch = nextBatch();
        Optional<List<Outcome>> outcomes = state.apply(batch);
        if (outcomes.isEmpty()) return Optional.empty();
        batches++;
        work += state.lastBatchCost();
        int count = outcomes.get().size();
        for (int i = 0; i < count; i++) {
            committed.poll();
            listener.applied(batch.get(i), outcomes.get().get(i));
        }
        if (committed.isEmpty()) delay.begin(nowNanos);
        return Optional.of(count);
    }

    /**
     * Whether an entry compares digests. A batch ends with it, because the digest of exactly this
     * state is needed.
     */
    static boolean comparesDigests(Entry entry) {
        return entry.kind() == Entry.Kind.COMMAND && CommandCodec.comparesDigests(entry.payload());
    }

    /** Whether an entry may change locks. While reads wait for locks, a batch ends with it. */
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
