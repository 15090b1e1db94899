package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.Optional;

/**
 * The changes of the current batch, before the store has them. Entries see the changes of the
 * entries before them, and a key that is written many times in a batch costs only one row.
 */
final class Pending implements StateTable {

    private final ChangedRows rows = new ChangedRows();
    private final BatchWork work = new BatchWork();
    private final Store store;
    private final LatestCache cache;
    private final EmptyStretches empty;
    private long committedRevision;
    private long revision;

    /** Continues from a store at this revision, and keeps the caches of its rows up to date. */
    Pending(Store store, LatestCache cache, EmptyStretches empty, long revision) {
        this.store = store;
        this.cache = cache;
        this.empty = empty;
        this.committedRevision = revision;
        begin();
    }

    @Override
    public void begin() {
        rows.clear();
        work.begin();
        revision = committedRevision;
    }

    /** Counts what the entries of the batch have touched. */
    BatchWork work() {
        return work;
    }

    /** The revision after the last batch. */
    long committedRevision() {
        return committedRevision;
    }

    /** The revision after the earlier entries of this batch. */
    long revision() {
        return revision;
    }

    /** The next revision. */
    long advance() {
        return ++revision;
    }

    /** The live row of a key after the earlier entries of this batch. */
    Optional<VersionRow> latest(Bytes key) {
        Optional<Optional<VersionRow>> changed = rows.get(key);
        if (changed.isPresent()) return changed.get();
        Optional<Bytes> cached = cache.get(key);
        return (cached.isPresent() ? cached : store.get(Family.LATEST, key)).map(VersionRow::whole);
    }

    /** The changed rows of LATEST. */
    ChangedRows rows() {
        return rows;
    }

    /** Changes a key; an empty value removes it. */
    void set(Bytes key, Optional<VersionRow> row) {
        rows.set(key, row);
    }

    /** Writes the last version of each changed key. */
    @Override
    public void write(StoreBatch batch) {
        for (var row : rows.all().entrySet()) {
            if (row.getValue().isPresent()) {
                VersionRow live = row.getValue().get();
                batch.put(Family.LATEST, row.getKey(), live.head(), live.tail(), Bytes.EMPTY);
            } else {
                batch.delete(Family.LATEST, row.getKey());
            }
        }
    }

    @Override
    public void commit() {
        updateCache();
        fillStretches();
        committedRevision = revision;
        rows.clear();
    }

    private void fillStretches() {
        if (empty.isEmpty()) return;
        for (var row : rows.all().entrySet()) {
            if (row.getValue().isPresent()) empty.filled(row.getKey());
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
