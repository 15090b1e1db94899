package io.quorate.adapter.rocks;

import io.quorate.core.store.ColumnFamily;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * RocksDB's statistics, for metrics.
 *
 * @param families the statistics of each family, in their order
 * @param cacheBytes the size of cached blocks, indexes and filters, with the memtables' share
 * @param flushes the number of flushes under way
 * @param compactions the number of compactions under way
 * @param isWriteStopped whether writes have to wait for flushes and compactions
 * @param backgroundErrors the errors of flushes and compactions since the database was opened
 */
public record RocksStats(
        List<FamilyStats> families,
        long cacheBytes,
        long flushes,
        long compactions,
        boolean isWriteStopped,
        long backgroundErrors) {

    /**
     * The statistics of one family.
     *
     * @param name in lower case
     * @param keys about how many rows it has
     * @param fileBytes the size of its live files
     * @param newFiles the flushed files that no compaction has merged yet
     * @param memtableBytes the size of data that is not in files yet
     * @param compactionPendingBytes about how many bytes compactions still have to rewrite
     */
    public record FamilyStats(
            String name,
            long keys,
            long fileBytes,
            long newFiles,
            long memtableBytes,
            long compactionPendingBytes) {}

    /** The size of the files that hold a consensus group's MVCC history. */
    public long historyBytes() {
        return families.stream()
                .filter(family -> List.of("changes", "history").contains(family.name()))
                .mapToLong(FamilyStats::fileBytes)
                .sum();
    }

    /** The statistics of a store; empty if it is closed. */
    static Optional<RocksStats> of(RocksStore store) {
        return store.readProperty(RocksStats::read);
    }

    private static RocksStats read(RocksDB db, ColumnFamilyHandle[] handles)
            throws RocksDBException {
        List<FamilyStats> families = new ArrayList<>();
        for (ColumnFamily family : ColumnFamily.values()) {
            ColumnFamilyHandle handle = handles[family.ordinal()];
            families.add(
                    new FamilyStats(
                            family.name().toLowerCase(Locale.ROOT),
                            db.getLongProperty(handle, "rocksdb.estimate-num-keys"),
                            db.getLongProperty(handle, "rocksdb.live-sst-files-size"),
                            Long.parseLong(db.getProperty(handle, "rocksdb.num-files-at-level0")),
                            db.getLongProperty(handle, "rocksdb.cur-size-all-mem-tables"),
                            db.getLongProperty(
                                    handle, "rocksdb.estimate-pending-compaction-bytes")));
        }
        return new RocksStats(
                families,
                db.getLongProperty("rocksdb.block-cache-usage"),
                db.getLongProperty("rocksdb.num-running-flushes"),
                db.getLongProperty("rocksdb.num-running-compactions"),
                db.getLongProperty("rocksdb.is-write-stopped") != 0,
                db.getLongProperty("rocksdb.background-errors"));
    }
}
