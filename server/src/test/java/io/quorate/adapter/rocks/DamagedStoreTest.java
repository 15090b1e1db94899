package io.quorate.adapter.rocks;

import static io.quorate.core.store.ColumnFamily.LATEST;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Previous;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.dynamo.RingSalvage;
import io.quorate.replica.dynamo.RingStore;
import io.quorate.replica.dynamo.RingStoreLayout;
import io.quorate.replica.dynamo.RingStoreScan;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A block of a real store's table has a flipped bit. */
class DamagedStoreTest {

    private static final int ROWS = 1_000;
    private static final int DAMAGED = 500;

    /** A block of 4 KiB has fewer rows than this. */
    private static final int BLOCK_ROWS_MAX = 50;

    @TempDir Path directory;

    private Path table;

    @Test
    void aReadNamesTheFileAndTheStoreChangesNoMore() throws IOException {
        try (RocksStore store = damagedStore()) {
            assertEquals(Optional.of(value(0)), store.get(LATEST, key(0)));
            assertEquals(Optional.empty(), store.damage());
            var thrown =
                    assertThrows(
                            StoreDamagedException.class, () -> store.get(LATEST, key(DAMAGED)));
            assertTrue(thrown.getMessage().contains(table.toString()), thrown::getMessage);
            assertEquals(Optional.of(thrown.getMessage()), store.damage());
            assertFalse(write(store));
            assertFalse(store.flush());
        }
    }

    @Test
    void aCompactionOfRocksDbLeavesItsDamageForTheNextWrite() throws IOException {
        try (RocksStore store = damagedStore()) {
            assertTrue(write(store));
            var _ =
                    store.readProperty(db ->
                            assertThrows(
                                    RocksDBException.class,
                                    () -> db.compactRange(store.handle(LATEST))));
            assertFalse(write(store));
            assertTrue(store.damage().orElseThrow().contains(table.toString()));
        }
    }

    @Test
    void anApplyThatMeetsDamageChangesNothing() throws IOException {
        Path path = directory.resolve("store");
        try (RocksStore store = TestStores.open(path)) {
            List<Entry> puts = IntStream.range(0, ROWS).mapToObj(row -> put(row + 1, row)).toList();
            assertEquals(ROWS, new KeyValueMachine(store).apply(puts).orElseThrow().size());
            assertTrue(store.flush());
        }
        flipBit(path);
        try (RocksStore store = TestStores.open(path)) {
            var state = new KeyValueMachine(store);
            var digest = state.digest();
            assertEquals(
                    Optional.empty(),
                    state.apply(List.of(put(ROWS + 1, 0), put(ROWS + 2, DAMAGED))));
            assertTrue(state.damage().isPresent());
            assertEquals(ROWS, state.applied().index());
            assertEquals(digest, state.digest());
        }
    }

    @Test
    void aSalvageKeepsTheRowsOfARingOnBothSidesOfTheDamage() throws IOException {
        try (RocksStore damaged = damagedStore();
                RocksStore salvaged = TestStores.open(directory.resolve("salvaged"))) {
            assertTrue(RingSalvage.copy(damaged, salvaged, 7));
            for (int row = 0; row < ROWS; row++) {
                if (Math.abs(row - DAMAGED) >= BLOCK_ROWS_MAX)
                    assertEquals(Optional.of(value(row)), salvaged.get(LATEST, key(row)));
            }
            assertEquals(Optional.empty(), salvaged.get(LATEST, key(DAMAGED)));
            assertEquals(7, RingStore.applied(salvaged).index());
            assertFalse(RingSalvage.isRepaired(salvaged));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LATEST", "HISTORY", "CHANGES", "META"})
    void theScanOfARingFindsDamageThatNoClientReads(ColumnFamily family) throws IOException {
        try (RocksStore store = damagedStore(family)) {
            var scan = new RingStoreScan(store);
            scan.readMore(1_000);
            assertFalse(scan.isDone());
            assertEquals(Optional.empty(), store.damage());
            while (!scan.isDone()) scan.readMore(1_000);
            assertTrue(store.damage().orElseThrow().contains(table.toString()));
        }
    }

    @Test
    void theScanOfARingReadsEachRowOnceAndEndsWithItsStore() throws IOException {
        RingStoreScan unfinished;
        try (RocksStore store = TestStores.open(directory.resolve("store"))) {
            long ofNewStore = scannedBytes(store);
            assertTrue(write(store));
            assertEquals(
                    IntStream.range(0, ROWS).map(row -> key(row).size() + value(row).size()).sum(),
                    scannedBytes(store) - ofNewStore);
            assertEquals(Optional.empty(), store.damage());
            unfinished = new RingStoreScan(store);
        }
        unfinished.readMore(1);
        assertTrue(unfinished.isDone());
    }

    private static long scannedBytes(Store store) {
        var scan = new RingStoreScan(store);
        while (!scan.isDone()) scan.readMore(1);
        return scan.bytes();
    }

    private RocksStore damagedStore() throws IOException {
        return damagedStore(LATEST);
    }

    private RocksStore damagedStore(ColumnFamily family) throws IOException {
        Path path = directory.resolve("store");
        try (RocksStore store = TestStores.open(path)) {
            assertTrue(write(store, family));
            assertTrue(store.flush());
        }
        flipBit(path);
        return TestStores.open(path);
    }

    private static boolean write(Store store) {
        return write(store, LATEST);
    }

    private static boolean write(Store store, ColumnFamily family) {
        StoreBatch batch = store.batch();
        for (int row = 0; row < ROWS; row++) batch.put(family, key(row), value(row));
        return store.write(batch);
    }

    private void flipBit(Path store) throws IOException {
        try (var tables = Files.newDirectoryStream(store, "*.sst")) {
            for (Path file : tables) {
                byte[] bytes = Files.readAllBytes(file);
                int at = new String(bytes, ISO_8859_1).indexOf("value of " + DAMAGED + ";");
                if (at < 0) continue;
                bytes[at] ^= 1;
                table = Files.write(file, bytes);
            }
        }
    }

    private static Entry put(long index, int row) {
        return Entry.command(
                1,
                index,
                CommandCodec.encode(
                        new Command.Put(
                                Keyspaces.DEFAULT, key(row), value(row), 0, Previous.LEFT_OUT)));
    }

    private static Bytes key(int row) {
        return RingStoreLayout.storeKey(Bytes.utf8("key-" + (ROWS + row)));
    }

    private static Bytes value(int row) {
        return Bytes.utf8(("value of " + row + ";").repeat(10));
    }
}
