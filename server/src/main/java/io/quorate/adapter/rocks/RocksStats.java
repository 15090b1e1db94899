package io.quorate.adapter.rocks;

import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreStats;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads a store's statistics from RocksDB's properties. */
final class RocksStats {

    private RocksStats() {}

    /** The statistics of a store; empty if it is closed. */
    static Optional<StoreStats> of(RocksStore store) {
        return store.readProperty(RocksStats::read);
    }

    private static StoreStats read(RocksDB db, ColumnFamilyHandle[] handles)
            throws RocksDBException {
        List<StoreStats.Family> families = new ArrayList<>();
        for (ColumnFamily family : ColumnFamily.values()) {
            ColumnFamilyHandle handle = handles[family.ordinal()];
            families.add(
                    new StoreStats.Family(
                            family.name().toLowerCase(Locale.ROOT),
                            db.getLongProperty(handle, "rocksdb.estimate-num-keys"),
                            db.getLongProperty(handle, "rocksdb.live-sst-files-size"),
                            Long.parseLong(db.getProperty(handle, "rocksdb.num-files-at-level0")),
                            db.getLongProperty(handle, "rocksdb.cur-size-all-mem-tables"),
                            db.getLongProperty(
                                    handle, "rocksdb.estimate-pending-compaction-bytes")));
        }
        return new StoreStats(
                families,
                db.getLongProperty("rocksdb.block-cache-usage"),
                db.getLongProperty("rocksdb.num-running-flushes"),
                db.getLongProperty("rocksdb.num-running-compactions"),
                db.getLongProperty("rocksdb.is-write-stopped") != 0,
                db.getLongProperty("rocksdb.background-errors"));
    }
}
