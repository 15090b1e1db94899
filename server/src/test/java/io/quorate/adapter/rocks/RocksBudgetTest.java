package io.quorate.adapter.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.OptionsUtil;
import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

class RocksBudgetTest {

    /** The families that every store has. */
    private static final Set<ColumnFamily> FIRST_FAMILIES =
            EnumSet.range(ColumnFamily.LATEST, ColumnFamily.META);

    private static final long MEMTABLE_BYTES = 8 << 20;
    private static final int FILES = 100;

    @TempDir private Path root;
    private final RocksBudget budget =
            new RocksBudget(new RocksLimits(1 << 20, MEMTABLE_BYTES, 2, FILES), Runnable::run);
    private final List<RocksStore> stores = new ArrayList<>();

    @AfterEach
    void close() {
        stores.forEach(RocksStore::close);
    }

    private RocksStore open() throws StoreOpenException {
        stores.add(RocksOpener.open(root.resolve("s" + stores.size()), budget, StoreListener.NONE));
        return stores.getLast();
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key " + (1_000 + number));
    }

    private static void put(Store store, ColumnFamily family, int key, int bytes) {
        StoreBatch batch = store.batch();
        batch.put(family, key(key), Bytes.wrap(new byte[bytes]));
        assertTrue(store.writeAndClear(batch));
    }

    @Test
    void aQuietStoreTakesLittleOfTheOneCache() throws Exception {
        RocksStore first = open();
        RocksStore quiet = open();
        for (ColumnFamily family : FIRST_FAMILIES) {
            for (int key = 0; key < 30; key++) put(quiet, family, key, 100);
        }
        assertTrue(RocksStores.statsOf(first).orElseThrow().cacheBytes() < 300_000);
        put(quiet, ColumnFamily.LATEST, 0, 1_000_000);
        assertTrue(RocksStores.statsOf(first).orElseThrow().cacheBytes() > 1_000_000);
    }

    @Test
    void theFullestStoreIsFlushedAndNotTheOneThatWrites() throws Exception {
        RocksStore resting = open();
        for (ColumnFamily family : FIRST_FAMILIES) put(resting, family, 0, 1_400_000);
        assertTrue(resting.activeMemtableBytes() > 5_000_000);
        RocksStore busy = open();
        for (int key = 0; key < 10; key++) put(busy, ColumnFamily.LATEST, key, 100_000);
        assertTrue(resting.activeMemtableBytes() < 100_000);
        assertTrue(busy.activeMemtableBytes() > 1_000_000);
    }

    @Test
    void storesWithTooManyFilesGetTheirPartOfTheDescriptors() throws Exception {
        var files = new OpenFileLimits(FILES);
        RocksStore large = open();
        files.opened(large, root.resolve("s0"), FILES);
        files.opened(open(), root.resolve("s1"), FILES);
        files.rebalance();
        assertEquals(FILES, limitOf("s0"));
        fill("s0", 150);
        fill("s1", 50);
        files.count();
        files.rebalance();
        assertEquals(List.of(75, 25), List.of(limitOf("s0"), limitOf("s1")));
        files.closed(large);
        files.rebalance();
        assertEquals(FILES, limitOf("s1"));
    }

    private void fill(String store, int files) throws IOException {
        Path directory = root.resolve(store);
        for (int i = directory.toFile().list().length; i < files; i++)
            Files.createFile(directory.resolve("file-" + i));
    }

    /** As RocksDB has written it down. */
    private int limitOf(String store) throws RocksDBException {
        try (var config = new ConfigOptions();
                var options = new DBOptions()) {
            OptionsUtil.loadLatestOptions(
                    config, root.resolve(store).toString(), options, new ArrayList<>());
            return options.maxOpenFiles();
        }
    }
}
