package io.quorate.adapter.rocks;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A RocksDB snapshot, for use by one thread at a time. If another thread closes the store, that
 * thread waits for any call in progress on this view, and then releases the view.
 */
final class RocksView implements StoreView {

    /**
     * An unverified read must not fill the block cache, because all other reads trust the blocks
     * there. So every Nth one is verified after all, and caches the blocks that the others need.
     */
    private static final int GETS_PER_VERIFIED_GET = 16;

    final RocksDB db;
    final CloseGuard guard;
    final ReadOptions readOptions;
    final RocksStore store;
    private final Snapshot snapshot;
    private final ReadOptions unverifiedOptions;
    private final List<RocksCursor> cursors = new ArrayList<>();
    private int unverifiedGets;
    private boolean released;

    /** A view of the current state. The caller must hold the close guard. */
    RocksView(RocksStore store, RocksDB db, CloseGuard guard) {
        this.store = store;
        this.db = db;
        this.guard = guard;
        this.snapshot = db.getSnapshot();
        this.readOptions = new ReadOptions().setSnapshot(snapshot);
        this.unverifiedOptions = new ReadOptions(readOptions);
        unverifiedOptions.setVerifyChecksums(false).setFillCache(false);
    }

    @Override
    public Optional<Bytes> get(ColumnFamily family, Bytes key) {
        requireOpen();
        return store.get(family, key, readOptions);
    }

    @Override
    public Optional<Bytes> getUnverified(ColumnFamily family, Bytes key) {
        requireOpen();
        boolean fills = ++unverifiedGets % GETS_PER_VERIFIED_GET == 0;
        return store.get(family, key, fills ? readOptions : unverifiedOptions);
    }

    @Override
    public StoreCursor cursor(ColumnFamily family, Bytes from, Bytes to) {
        guard.acquire();
        try {
            requireOpen();
            var cursor = new RocksCursor(this, store.handle(family), to);
            cursors.add(cursor);
            cursor.moveTo(from);
            return cursor;
        } finally {
            guard.release();
        }
    }

    /** Forgets a closed cursor. The caller must hold the store's {@code CloseGuard}. */
    void unregister(RocksCursor cursor) {
        cursors.remove(cursor);
    }

    @Override
    public void close() {
        if (!guard.tryAcquire()) return;
        try {
            release();
            store.unregister(this);
        } finally {
            guard.release();
        }
    }

    /**
     * Frees the snapshot and its cursors. The caller must hold the store's {@code CloseGuard},
     * unless the caller is closing the store.
     */
    void release() {
        if (released) return;
        released = true;
        cursors.forEach(RocksCursor::release);
        cursors.clear();
        readOptions.close();
        unverifiedOptions.close();
        db.releaseSnapshot(snapshot);
        snapshot.close();
    }

    private void requireOpen() {
        if (released) throw new IllegalStateException("the view is closed");
    }
}
