package io.quorate.core.state.batch;

import io.quorate.core.Bytes;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Version;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.EmptyRanges;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreView;

import java.util.Optional;

/**
 * The changes of the current batch, before the store has them. Entries see the changes of the
 * entries before them, and a key that is written many times in a batch costs only one row.
 */
public final class BatchChanges implements StateTable {

    private final ChangedRows rows = new ChangedRows();
    private final BatchCost cost = new BatchCost();
    private final Store store;
    private final LatestCache cache;
    private final EmptyRanges empty;
    private long committedRevision;
    private long revision;

    /** Starts from a store at this revision. Commits keep the given caches up to date. */
    public BatchChanges(Store store, LatestCache cache, EmptyRanges empty, long revision) {
        this.store = store;
        this.cache = cache;
        this.empty = empty;
        this.committedRevision = revision;
        begin();
    }

    @Override
    public void begin() {
        rows.clear();
        cost.begin();
        revision = committedRevision;
    }

    /** The counter of the work that the batch's entries have done. */
    public BatchCost cost() {
        return cost;
    }

    /** The store's revision before this batch. */
    public long committedRevision() {
        return committedRevision;
    }

    /** The revision after the earlier entries of this batch. */
    public long revision() {
        return revision;
    }

    public long advance() {
        return ++revision;
    }

    /** Advances the revision by {@code revisions}, without changing any key. */
    public void skip(long revisions) {
        revision += revisions;
    }

    /** A key's current row, including the changes made by the earlier entries of this batch. */
    Optional<VersionRow> latest(Bytes key) {
        Optional<Optional<VersionRow>> changed = rows.get(key);
        if (changed.isPresent()) return changed.get();
        Optional<Bytes> cached = cache.get(key);
        return (cached.isPresent() ? cached : store.get(ColumnFamily.LATEST, key))
                .map(VersionRow::whole);
    }

    /** A row's version, with its value. */
    Version version(VersionRow row) {
        return row.version(this::lookUpValue);
    }

    /** Reads a large value from the store, and counts the lookup toward the batch's cost. */
    public Optional<Bytes> lookUpValue(ColumnFamily family, Bytes key) {
        cost.countWork(Limits.LARGE_VALUE_LOOKUP_BYTES);
        return store.get(family, key);
    }

    /** The changed rows of LATEST (the table of current versions). */
    ChangedRows rows() {
        return rows;
    }

    /** A view of the store without this batch's changes. The caller must close the view. */
    StoreView storeView() {
        return store.view();
    }

    /** Sets a key's latest version, or removes the key if {@code row} is empty. */
    void set(Bytes key, Optional<VersionRow> row) {
        rows.set(key, row);
    }

    /** Removes all keys of a range. The log entry that does this must be alone in its batch. */
    public void deleteAll(StoreBatch batch, KeySpan span) {
        batch.deleteRange(ColumnFamily.LATEST, span.from(), span.to());
        cache.clear();
    }

    /** Writes the last version of each changed key. */
    @Override
    public void write(StoreBatch batch) {
        for (var row : rows.all().entrySet()) {
            if (row.getValue().isPresent()) {
                VersionRow live = row.getValue().get().stored();
                batch.put(ColumnFamily.LATEST, row.getKey(), live.head(), live.tail(), Bytes.EMPTY);
            } else {
                batch.delete(ColumnFamily.LATEST, row.getKey());
            }
        }
    }

    @Override
    public void commit() {
        updateCache();
        fillRanges();
        committedRevision = revision;
        rows.clear();
    }

    private void fillRanges() {
        if (empty.isEmpty()) return;
        for (var row : rows.all().entrySet()) {
            if (row.getValue().isPresent()) empty.markFilled(row.getKey());
        }
    }

    private void updateCache() {
        for (var row : rows.all().entrySet()) {
            if (row.getValue().isPresent()) {
                VersionRow live = row.getValue().get();
                cache.put(row.getKey(), live.head(), live.tail());
            } else {
                cache.remove(row.getKey());
            }
        }
    }
}
