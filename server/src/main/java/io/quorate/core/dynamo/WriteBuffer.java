package io.quorate.core.dynamo;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.RowStore;
import io.quorate.core.dynamo.api.ScanRange;
import io.quorate.core.dynamo.api.StoreEdit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The write buffer: the state with all edits, including those that are not synced yet. Later writes
 * build on it. Only the state that is {@linkplain #durable durable} may leave this member.
 */
final class WriteBuffer {

    /** What an edit or a waiting action is taken to cost besides its keys and values. */
    private static final int OVERHEAD_BYTES = 64;

    /** One journal entry. */
    private static final class Batch {
        private final List<StoreEdit> edits = new ArrayList<>();
        private final List<Runnable> callbacks = new ArrayList<>();
        private RingMetadata metadata;
        private long bytes;
    }

    private record UnsyncedRow(Row row, Batch batch) {}

    private final RowStore stored;
    private final RingLimits limits;
    private final BudgetShare memory;
    private final Timers timers;
    private final Consumer<RingEffect> effects;
    private final Map<Bytes, UnsyncedRow> rows = new LinkedHashMap<>();
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private boolean isLastOpen;
    private boolean isClearing;
    private long unsyncedBytes;
    private RingMetadata durable;

    WriteBuffer(
            RingMetadata onDurable,
            RowStore stored,
            RingLimits limits,
            BudgetShare memory,
            Timers timers,
            Consumer<RingEffect> effects) {
        this.durable = onDurable;
        this.stored = stored;
        this.limits = limits;
        this.memory = memory;
        this.timers = timers;
        this.effects = effects;
    }

    /** The metadata of the stored rows. */
    RingMetadata durable() {
        return durable;
    }

    RingMetadata metadata() {
        return batches.isEmpty() ? durable : batches.getLast().metadata;
    }

    NodeClock clock() {
        return metadata().clock();
    }

    /** A row as it will be stored. */
    Row row(Bytes key) {
        UnsyncedRow unsynced = rows.get(key);
        return unsynced == null ? stored.row(key) : unsynced.row;
    }

    /** The first rows between two keys as they will be stored. */
    RowPage page(Bytes from, Optional<Bytes> to) {
        RowPage page = stored.page(ScanRange.between(from, to), clock().seen());
        ScanRange reached = ScanRange.between(from, page.next().or(() -> to));
        SortedMap<Bytes, Row> all = new TreeMap<>(page.rows());
        rows.keySet().stream().filter(reached::contains).forEach(key -> all.put(key, row(key)));
        return new RowPage(all, page.next(), page.seen());
    }

    void change(RingMetadata next) {
        change(next, List.of(), 0);
    }

    /** Makes edits of about this size, which are atomic with their metadata. */
    void change(RingMetadata next, List<StoreEdit> edits, long bytes) {
        if (isLastOpen && batches.getLast().bytes + bytes > limits.pageBytes()) submitBatch();
        if (!isLastOpen) batches.add(new Batch());
        isLastOpen = true;
        Batch batch = batches.getLast();
        batch.metadata = next;
        batch.edits.addAll(edits);
        addBytes(bytes + (long) OVERHEAD_BYTES * edits.size());
        for (StoreEdit edit : edits) {
            if (edit instanceof StoreEdit.SetRow set)
                rows.put(set.key(), new UnsyncedRow(set.after(), batch));
        }
    }

    /** Runs an action when all edits so far are durable and applied to the store. */
    void whenDurable(Runnable action) {
        if (batches.isEmpty()) {
            timers.defer(action);
        } else {
            batches.getLast().callbacks.add(action);
            addBytes(OVERHEAD_BYTES);
        }
    }

    private void addBytes(long bytes) {
        batches.getLast().bytes += bytes;
        unsyncedBytes += bytes;
        memory.hold(unsyncedBytes);
    }

    /** Removes all rows. Until that is durable the store still shows them, so nothing may merge. */
    void clear() {
        change(metadata().withoutRows(), List.of(new StoreEdit.DropAllRows()), 0);
        isClearing = true;
        whenDurable(() -> isClearing = false);
    }

    boolean isCongested() {
        return isClearing || unsyncedBytes > memory.capacity();
    }

    /** Sends the open edits to the journal. */
    void submitBatch() {
        if (isLastOpen) effects.accept(new RingEffect.Persist(batches.getLast().edits, metadata()));
        isLastOpen = false;
    }

    void onDurable() {
        Batch batch = batches.remove();
        durable = batch.metadata;
        unsyncedBytes -= batch.bytes;
        memory.hold(unsyncedBytes);
        for (StoreEdit edit : batch.edits) {
            if (edit instanceof StoreEdit.SetRow set)
                rows.remove(set.key(), new UnsyncedRow(set.after(), batch));
        }
        batch.callbacks.forEach(timers::defer);
    }
}
