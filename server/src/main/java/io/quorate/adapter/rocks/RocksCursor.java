package io.quorate.adapter.rocks;

import io.quorate.core.Bytes;
import io.quorate.core.store.StoreCursor;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** A RocksDB iterator that copies the row at each step. For one thread at a time. */
final class RocksCursor implements StoreCursor {

    private final RocksView view;
    private final CloseGuard guard;
    private final RocksDB db;
    private final long skippedBefore;
    private final RocksIterator iterator;
    private final ReadOptions options;
    private final Slice bound;
    private volatile boolean valid;
    private Bytes key = Bytes.EMPTY;
    private Bytes value = Bytes.EMPTY;
    private volatile boolean released;

    /** A cursor that ends before {@code to}, and has no row until a seek. Hold the close guard. */
    RocksCursor(RocksView view, ColumnFamilyHandle family, Bytes to) {
        this.view = view;
        this.guard = view.guard;
        this.db = view.db;
        this.bound = new Slice(to.toArray());
        this.options = new ReadOptions(view.readOptions);
        options.setFillCache(false).setIterateUpperBound(bound);
        this.skippedBefore = skipped(db);
        this.iterator = db.newIterator(family, options);
    }

    /** Throws if the store was closed. Returning false would look like the end of the rows. */
    @Override
    public boolean isValid() {
        boolean onRow = valid;
        requireOpen();
        return onRow;
    }

    @Override
    public Bytes key() {
        requireRow();
        return key;
    }

    @Override
    public Bytes value() {
        requireRow();
        return value;
    }

    @Override
    public void next() {
        requireRow();
        guard.acquire();
        try {
            requireOpen();
            iterator.next();
            load();
        } finally {
            guard.release();
        }
    }

    @Override
    public int advance(int rowsMax) {
        guard.acquire();
        try {
            requireOpen();
            int rows = 0;
            for (; rows < rowsMax && iterator.isValid(); rows++) iterator.next();
            load();
            return rows;
        } finally {
            guard.release();
        }
    }

    @Override
    public void seek(Bytes to) {
        guard.acquire();
        try {
            requireOpen();
            moveTo(to);
        } finally {
            guard.release();
        }
    }

    /** Like {@link #seek}, for a caller that holds the close guard. */
    void moveTo(Bytes to) {
        iterator.seek(to.toArray());
        load();
    }

    /** Copies the iterator's current row. The caller must hold the close guard. */
    private void load() {
        valid = iterator.isValid();
        key = valid ? Bytes.wrap(iterator.key()) : Bytes.EMPTY;
        value = valid ? Bytes.wrap(iterator.value()) : Bytes.EMPTY;
        if (valid) return;
        try {
            iterator.status();
        } catch (RocksDBException failure) {
            throw view.store.failed("a scan", failure);
        }
    }

    @Override
    public long skipped() {
        guard.acquire();
        try {
            return skipped(db) - skippedBefore;
        } finally {
            guard.release();
        }
    }

    /** RocksDB's count of the removed or replaced rows that this thread's iterators skipped. */
    static long skipped(RocksDB db) {
        var counts = db.getPerfContext();
        return counts.getInternalKeySkippedCount() + counts.getInternalDeleteSkippedCount();
    }

    @Override
    public void close() {
        if (!guard.tryAcquire()) return;
        try {
            view.unregister(this);
            release();
        } finally {
            guard.release();
        }
    }

    /** Frees the iterator. Callers must hold the close guard, unless the store is closing. */
    void release() {
        if (released) return;
        released = true;
        valid = false;
        iterator.close();
        options.close();
        bound.close();
    }

    private void requireRow() {
        if (!valid) throw new IllegalStateException("the cursor stands on no row");
    }

    private void requireOpen() {
        if (released) throw new IllegalStateException("the cursor is closed");
    }
}
