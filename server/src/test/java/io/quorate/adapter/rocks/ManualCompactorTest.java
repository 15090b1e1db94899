package io.quorate.adapter.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.Env;
import org.rocksdb.Priority;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class ManualCompactorTest {

    private static final Bytes MIB = Bytes.wrap(new byte[1 << 20]);
    private static final int VALUES = 24;

    @TempDir private Path directory;
    private RocksStore store;

    /** Without the thread that compacts by the clock: it would race with {@code compactNow}. */
    @BeforeEach
    void open() throws IOException {
        var budget = new RocksBudget(RocksLimits.DEFAULT, Runnable::run);
        budget.stopThreads();
        store = RocksOpener.open(directory, budget, StoreListener.NONE);
    }

    private void reopenWithCompactionThread() throws IOException {
        store.close();
        store = TestStores.open(directory);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Bytes key(int number) {
        return Bytes.utf8("%04d".formatted(number));
    }

    private void write(Consumer<StoreBatch> rows) {
        StoreBatch batch = store.batch();
        rows.accept(batch);
        while (!store.write(batch)) store.flush();
    }

    private void fill() {
        for (int i = 0; i < VALUES; i++) {
            Bytes key = key(i);
            write(batch -> batch.put(ColumnFamily.LATEST, key, MIB));
            write(batch -> batch.put(ColumnFamily.CHANGES, key, MIB));
        }
        store.flush();
    }

    private void removeAllButOne() {
        write(batch -> {
            for (int i = 1; i < VALUES; i++) batch.delete(ColumnFamily.LATEST, key(i));
            batch.deleteRange(ColumnFamily.CHANGES, key(0), key(VALUES - 1));
        });
    }

    private void awaitSpace() {
        while (store.bytes() > 3 << 20) LockSupport.parkNanos(10_000_000);
    }

    @Test
    void anIdleStoreGivesBackTheSpaceOfDeletedKeysAndTheirHistory() throws IOException {
        reopenWithCompactionThread();
        fill();
        removeAllButOne();
        awaitSpace();
        assertEquals(Optional.of(MIB), store.get(ColumnFamily.LATEST, key(0)));
        assertEquals(Optional.of(MIB), store.get(ColumnFamily.CHANGES, key(VALUES - 1)));
    }

    /** As in a quorum keyspace, and after the deletion of a keyspace: no history is removed. */
    @Test
    void deletesAloneGiveTheirSpaceBack() throws IOException {
        reopenWithCompactionThread();
        fill(ColumnFamily.LATEST);
        for (int i = 1; i < VALUES; i++) {
            Bytes key = key(i);
            write(batch -> batch.delete(ColumnFamily.LATEST, key));
        }
        awaitSpace();
        assertEquals(Optional.of(MIB), store.get(ColumnFamily.LATEST, key(0)));
    }

    @Test
    void smallerValuesGiveTheSpaceOfLargerOnesBackAlsoAfterARestart() throws IOException {
        fill(ColumnFamily.LATEST);
        for (int i = 0; i < VALUES; i++) {
            Bytes key = key(i);
            write(batch -> batch.put(ColumnFamily.LATEST, key, key));
        }
        store.flush();
        reopenWithCompactionThread();
        awaitSpace();
        assertEquals(Optional.of(key(1)), store.get(ColumnFamily.LATEST, key(1)));
    }

    /** A ring removes one range of changes and one of hints for each replica. */
    @ParameterizedTest
    @EnumSource(names = {"CHANGES", "HISTORY"})
    void allRemovedRangesOfABatchAreGivenBack(ColumnFamily family) {
        fill(family);
        write(batch -> {
            batch.deleteRange(family, key(1), key(VALUES - 2));
            batch.deleteRange(family, key(VALUES - 1), key(VALUES));
        });
        store.compactNow();
        assertTrue(store.bytes() < 3 << 20, store.bytes() + " bytes");
    }

    /** The estimate of what rows need must not take their keys or the index for garbage. */
    @ParameterizedTest
    @CsvSource({"8, 0, 800000", "8000, 0, 3000", "200, 100, 100000"})
    void aStoreWithoutGarbageIsNotWrittenAnew(int keyBytes, int valueBytes, int rows)
            throws IOException {
        var random = new Random(1);
        write(batch -> {
            for (int i = 0; i < rows; i++) {
                byte[] key = new byte[keyBytes];
                random.nextBytes(key);
                batch.put(ColumnFamily.LATEST, Bytes.wrap(key), MIB.slice(0, valueBytes));
            }
        });
        store.flush();
        Set<Path> before = tableFiles();
        store.compactNow();
        assertEquals(before, tableFiles());
    }

    private void fill(ColumnFamily family) {
        for (int i = 0; i < VALUES; i++) {
            Bytes key = key(i);
            write(batch -> batch.put(family, key, MIB));
        }
        store.flush();
    }

    @Test
    void aThreadIsLeftForOtherStoresWhileOneIsCompacted() {
        assertTrue(Env.getDefault().getBackgroundThreads(Priority.LOW) >= 2);
    }

    /** As the view of a scrub, which may be open for an hour. */
    @Test
    void spaceThatAViewPinsIsFreedWhenItCloses() throws IOException {
        fill();
        try (var _ = store.view()) {
            Set<Path> before = tableFiles();
            removeAllButOne();
            store.compactNow();
            store.compactNow();
            assertEquals(before, tableFiles());
        }
        while (store.compactionStep() != ManualCompactor.Progress.DONE)
            LockSupport.parkNanos(10_000_000);
        assertTrue(store.bytes() < 3 << 20, store.bytes() + " bytes");
    }

    @ParameterizedTest
    @EnumSource(names = {"LATEST", "CHANGES", "HISTORY", "VALUES"})
    void aViewKeepsNoSpaceThatWasWrittenAfterItBegan(ColumnFamily family) {
        store.addValues();
        Bytes shown = Bytes.utf8("shown");
        write(batch -> batch.put(family, shown, MIB));
        store.flush();
        try (var view = store.view()) {
            write(batch -> batch.delete(family, shown));
            fill(family);
            for (int i = 0; i < VALUES; i++) {
                Bytes key = key(i);
                write(batch -> batch.delete(family, key));
            }
            store.compactNow();
            store.compactNow();
            assertTrue(store.bytes() < 3 << 20, store.bytes() + " bytes");
            assertEquals(Optional.of(MIB), view.get(family, shown));
        }
    }

    /** A quorum keyspace removes one range for each replica, behind the live rows of others. */
    @Test
    void liveRowsBeforeARemovedRangeAreNotWrittenAnew() {
        for (int i = 0; i < VALUES; i++) {
            Bytes key = key(i);
            write(batch -> batch.put(ColumnFamily.CHANGES, key, MIB));
        }
        store.flush();
        write(batch -> batch.deleteRange(ColumnFamily.CHANGES, key(VALUES - 1), key(VALUES)));
        long before = store.bytes();
        store.compactNow();
        assertEquals(before, store.bytes());
    }

    @Test
    void theFilesOfManyFlushesAreMerged() throws IOException {
        int flushes = ManualCompactor.SMALL_FILES_MAX + 20;
        flushEach(0, flushes);
        assertTrue(
                tableFiles().size() > ManualCompactor.SMALL_FILES_MAX,
                "RocksDB merges none by itself");
        store.compactNow();
        assertTrue(tableFiles().size() < ManualCompactor.SMALL_FILES_MAX);
        for (int i = 0; i < flushes; i++)
            assertEquals(Optional.of(key(i)), store.get(ColumnFamily.CHANGES, key(i)));
    }

    @Test
    void aLargeFileBetweenSmallOnesIsNotWrittenAnew() throws IOException {
        flushEach(0, 1);
        Set<Path> first = tableFiles();
        write(batch -> batch.put(ColumnFamily.CHANGES, key(1), Bytes.wrap(new byte[40 << 20])));
        store.flush();
        Set<Path> large = new HashSet<>(tableFiles());
        large.removeAll(first);
        flushEach(2, ManualCompactor.SMALL_FILES_MAX + 20);
        store.compactNow();
        assertTrue(tableFiles().size() < ManualCompactor.SMALL_FILES_MAX);
        assertTrue(tableFiles().containsAll(large));
    }

    private void flushEach(int from, int to) {
        for (int i = from; i < to; i++) {
            Bytes key = key(i);
            write(batch -> batch.put(ColumnFamily.CHANGES, key, key));
            store.flush();
        }
    }

    private Set<Path> tableFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .collect(Collectors.toSet());
        }
    }
}
