package io.quorate.adapter.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreStats;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

class RocksStatsTest {

    @TempDir Path directory;

    private final List<String> told = new ArrayList<>();
    private final StoreListener listener =
            new StoreListener(_ -> told.add("wrote"), _ -> told.add("flushed"));

    @Test
    void theOpenDatabaseIsMeasuredAndAClosedOneIsNot() throws IOException {
        var stores = new RocksStores(directory, new RocksBudget(RocksLimits.DEFAULT), listener);
        assertEquals(Optional.empty(), stores.stats());
        Store store = stores.open("one");
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.LATEST, Bytes.utf8("k"), Bytes.utf8("v"));
        assertTrue(store.write(batch));
        assertTrue(store.flush());
        StoreStats stats = stores.stats().orElseThrow();
        assertEquals(
                List.of("latest", "history", "changes", "meta", "values"),
                stats.families().stream().map(StoreStats.Family::name).toList());
        StoreStats.Family latest = stats.families().getFirst();
        assertEquals(1, latest.keys());
        assertEquals(1, latest.newFiles());
        assertTrue(latest.fileBytes() > 0);
        assertFalse(stats.isWriteStopped());
        assertEquals(0, stats.backgroundErrors());
        assertTrue(told.containsAll(List.of("wrote", "flushed")), told.toString());
        store.close();
        assertEquals(Optional.empty(), stores.stats());
    }

    /** A snapshot is opened to check it, and is not always installed. */
    @Test
    void aStateThatIsOpenedBesideTheLiveOneDoesNotHideIt() throws IOException {
        var stores = new RocksStores(directory, new RocksBudget(RocksLimits.DEFAULT), listener);
        Store live = stores.open("one");
        StoreBatch batch = live.batch();
        batch.put(ColumnFamily.LATEST, Bytes.utf8("k"), Bytes.utf8("v"));
        assertTrue(live.write(batch));
        Store incoming = stores.open("two");
        assertEquals(1, stores.stats().orElseThrow().families().getFirst().keys());
        incoming.close();
        assertEquals(1, stores.stats().orElseThrow().families().getFirst().keys());
        Store next = stores.open("three");
        live.close();
        assertEquals(0, stores.stats().orElseThrow().families().getFirst().keys());
        next.close();
        assertEquals(Optional.empty(), stores.stats());
    }
}
