package io.quorate.core.dynamo;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RowPage;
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

/**
 * A replica's rows and metadata, including edits that are not fsynced yet, on which later writes
 * build. Only the {@linkplain #durable durable} state may be sent to other members.
 */
final class WriteBuffer {

    /** The memory charged for each edit or callback, in addition to its keys and values. */
    private static final int OVERHEAD_BYTES = 64;

    /** The edits that form one WAL entry, and the callbacks that wait for it. */
    private static final class Batch {
        private final List<StoreEdit> edits = new ArrayList<>();
        private final List<Runnable> callbacks = new ArrayList<>();
        private RingMetadata metadata;
        private long bytes;
    }

    private record UnsyncedRow(Row row, Batch batch) {}

    private final RingContext ctx;
    private final BudgetShare memory;
    private final Map<Bytes, UnsyncedRow> rows = new LinkedHashMap<>();
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private boolean isLastOpen;
    private boolean isClearing;
    private long unsyncedBytes;
    private RingMetadata durable;

    WriteBuffer(RingContext ctx, RingMetadata durable, BudgetShare memory) {
        this.ctx = ctx;
        this.durable = durable;
        this.memory = memory;
    }

    /** The metadata as it is on disk, without the buffered edits. */
    RingMetadata durable() {
        return durable;
    }

    RingMetadata metadata() {
        return batches.isEmpty() ? durable : batches.getLast().metadata;
    }

    NodeClock clock() {
        return metadata().clock();
    }

    /** A key's row, including edits that are not on disk yet. */
    Row row(Bytes key) {
        UnsyncedRow unsynced = rows.get(key);
        return unsynced == null ? ctx.stored.row(key) : unsynced.row;
    }

    /** The first page of rows in a key range, including edits that are not on disk yet. */
    RowPage page(Bytes from, Optional<Bytes> to) {
        RowPage page = ctx.stored.page(ScanRange.between(from, to), clock().seen());
        ScanRange reached = ScanRange.between(from, page.next().or(() -> to));
        SortedMap<Bytes, Row> all = new TreeMap<>(page.rows());
        rows.keySet().stream().filter(reached::contains).forEach(key -> all.put(key, row(key)));
        return new RowPage(all, page.next(), page.seen());
    }

    void edit(StoreEdit edit, long bytes) {
        change(metadata(), List.of(edit), bytes);
    }

    void change(RingMetadata next) {
        change(next, List.of(), 0);
    }

    /** Buffers edits of roughly {@code bytes}, to be persisted atomically with the new metadata. */
    void change(RingMetadata next, List<StoreEdit> edits, long bytes) {
        if (isLastOpen && batches.getLast().bytes + bytes > ctx.limits.pageBytes()) submitBatch();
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
            ctx.timers.defer(action);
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

    /** Removes all rows. Until that is durable, the replica refuses writes and rows from peers. */
    void clear() {
        change(metadata().withoutRows(), List.of(new StoreEdit.DropAllRows()), 0);
        isClearing = true;
        whenDurable(() -> isClearing = false);
    }

    boolean isCongested() {
        return isClearing || unsyncedBytes > memory.capacity();
    }

    /** Submits the open batch of edits to the write-ahead log. */
    void submitBatch() {
        if (isLastOpen) ctx.emit(new RingEffect.Persist(batches.getLast().edits, metadata()));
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
        batch.callbacks.forEach(ctx.timers::defer);
    }
}
