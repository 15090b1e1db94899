package io.quorate.adapter.rocks;

import io.quorate.core.store.ColumnFamily;

import org.rocksdb.MutableColumnFamilyOptions;

/**
 * Forces stalls, by RocksDB's own rule: one file in level 0 is too many, and too few to compact.
 */
public final class RocksStalls {

    private RocksStalls() {}

    /** Makes the store refuse writes. The family META must hold rows that are not flushed yet. */
    public static void stall(RocksStore store) {
        change(
                store,
                MutableColumnFamilyOptions.builder()
                        .setLevel0FileNumCompactionTrigger(1000)
                        .setLevel0SlowdownWritesTrigger(1)
                        .setLevel0StopWritesTrigger(1)
                        .build());
        store.flush();
    }

    /** Makes it take writes again. */
    public static void unstall(RocksStore store) {
        change(
                store,
                MutableColumnFamilyOptions.builder()
                        .setLevel0FileNumCompactionTrigger(8)
                        .setLevel0SlowdownWritesTrigger(40)
                        .setLevel0StopWritesTrigger(60)
                        .build());
    }

    private static void change(RocksStore store, MutableColumnFamilyOptions options) {
        change(store, ColumnFamily.META, options);
    }

    static void change(RocksStore store, ColumnFamily family, MutableColumnFamilyOptions options) {
        var _ =
                store.readProperty(
                                db -> {
                                    db.setOptions(store.handle(family), options);
                                    return true;
                                })
                        .orElseThrow();
    }
}
