package io.quorate.adapter.rocks;

import static io.quorate.core.store.ColumnFamily.VALUES;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.digest.ScrubScan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.core.store.StoreStats;
import io.quorate.core.store.StoreView;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** Large values in a real RocksDB: when their family appears, and how their space comes back. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class BlobFilesTest {

    private static final int VALUE_BYTES = 512 << 10;
    private static final int COUNT = 48;

    @TempDir private Path directory;
    private RocksStore store;

    /** Without the thread that compacts by the clock: it would race with {@code compactNow}. */
    @BeforeEach
    void open() throws IOException {
        var budget = new RocksBudget(RocksLimits.DEFAULT, Runnable::run);
        budget.stopThreads();
        store = RocksOpener.open(directory, budget, StoreListener.NONE);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Bytes key(int number) {
        return Bytes.utf8("%04d".formatted(number));
    }

    private static Bytes value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        Arrays.fill(value, (byte) number);
        return Bytes.wrap(value);
    }

    private void write(Consumer<StoreBatch> rows) {
        StoreBatch batch = store.batch();
        rows.accept(batch);
        while (!store.write(batch)) store.flush();
    }

    /** Writes the values to blob files of four values each. */
    private void fill() {
        store.addValues();
        for (int i = 0; i < COUNT; i++) {
            int number = i;
            write(batch -> batch.put(VALUES, key(number), value(number)));
            if (i % 4 == 3) store.flush();
        }
    }

    private void delete(IntPredicate isDeleted) {
        write(batch -> {
            for (int i = 0; i < COUNT; i++) if (isDeleted.test(i)) batch.delete(VALUES, key(i));
        });
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    /** A batch with large values takes another way into RocksDB than one without. */
    @Test
    void aBatchWithLargeValuesKeepsTheOrderOfItsChanges() {
        store.addValues();
        write(batch -> {
            for (ColumnFamily family : List.of(VALUES, ColumnFamily.LATEST)) {
                for (int i = 1; i <= 5; i++) batch.put(family, key(i), value(i));
                batch.delete(family, key(1));
                batch.deleteRange(family, key(2), key(4));
                batch.put(family, key(3), Bytes.EMPTY);
                batch.put(family, key(4), key(7), key(8), key(9));
            }
        });
        write(batch -> batch.put(VALUES, key(6), key(6)));
        for (ColumnFamily family : List.of(VALUES, ColumnFamily.LATEST)) {
            assertEquals(
                    List.of(
                            Optional.empty(),
                            Optional.empty(),
                            Optional.of(Bytes.EMPTY),
                            Optional.of(Bytes.utf8("000700080009")),
                            Optional.of(value(5))),
                    Stream.of(1, 2, 3, 4, 5).map(i -> store.get(family, key(i))).toList());
        }
        assertEquals(Optional.of(key(6)), store.get(VALUES, key(6)));
    }

    @Test
    void theFamilyAppearsWithTheFirstLargeValueAndStays() throws IOException {
        assertFalse(store.separates(256));
        store.close();
        open();
        assertFalse(store.has(VALUES), "an old release could not open the store");

        while (!store.separates(VALUE_BYTES)) LockSupport.parkNanos(1_000_000);
        write(batch -> batch.put(VALUES, key(1), value(1)));
        store.flush();
        store.close();
        open();
        assertEquals(Optional.of(value(1)), store.get(VALUES, key(1)));
        assertFalse(store.separates(256));
    }

    @Test
    void blobFilesCountTowardTheStoreAndItsHistory() {
        fill();
        long all = (long) COUNT * VALUE_BYTES;
        assertTrue(store.bytes() >= all);
        StoreStats stats = RocksStores.statsOf(store).orElseThrow();
        assertEquals(all / 4.0, (double) stats.historyBytes(all * 3 / 4), VALUE_BYTES);
    }

    @Test
    void filesThatAreHalfGarbageAreRewritten() {
        fill();
        delete(i -> i % 2 == 0);
        store.compactNow();
        assertTrue(store.bytes() < COUNT / 2 * VALUE_BYTES + GarbageScan.GARBAGE_BYTES_MIN);
        for (int i = 0; i < COUNT; i++)
            assertEquals(i % 2 == 0 ? Optional.empty() : Optional.of(value(i)), get(i));
    }

    private Optional<Bytes> get(int number) {
        return store.get(VALUES, key(number));
    }

    @Test
    void aLittleGarbageRewritesNoFileButAFileOfOnlyGarbageGoes() throws IOException {
        fill();
        List<Path> before = files(".blob");
        delete(i -> i < 5);
        store.compactNow();
        assertEquals(before.subList(1, before.size()), files(".blob"));
    }

    @Test
    void anOldFileThatIsMostlyGarbageIsRewrittenAlone() throws IOException {
        fill();
        List<Path> before = files(".blob");
        delete(i -> i < 3);
        store.compactNow();
        List<Path> after = files(".blob");
        assertEquals(before.subList(1, before.size()), after.subList(0, after.size() - 1));
        assertTrue(Files.size(after.getLast()) < 2 * VALUE_BYTES);
        assertEquals(Optional.of(value(3)), get(3));
    }

    @Test
    void theUsualPassesFreeDeletedValues() throws IOException {
        fill();
        store.compactNow();
        delete(_ -> true);
        while (!files(".blob").isEmpty()) {
            if (store.compactionStep() != ManualCompactor.Progress.MORE)
                LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void theIndexFilesOfManyFlushesAreMerged() throws IOException {
        store.addValues();
        for (int i = 0; i < ManualCompactor.SMALL_FILES_MAX + 20; i++) {
            Bytes key = key(i);
            write(batch -> batch.put(VALUES, key, key));
            store.flush();
        }
        // RocksDB's own compactions may still be moving these files, or holding merged ones.
        long deadlineNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (files(".sst").size() >= ManualCompactor.SMALL_FILES_MAX) {
            assertTrue(System.nanoTime() - deadlineNanos < 0, "the files are not merged");
            store.compactNow();
            LockSupport.parkNanos(10_000_000);
        }
        assertEquals(Optional.of(key(0)), get(0));
    }

    @Test
    void aFlippedBitInABlobFileIsFoundBeforeAnInstall() throws IOException {
        fill();
        assertEquals(Optional.empty(), store.whyCorrupt());
        flipBitInBlobFile();
        assertTrue(store.whyCorrupt().isPresent());
    }

    @Test
    void aRangeNeverReturnsAValueWithAFlippedBit() throws IOException {
        store.addValues();
        var state = new KeyValueMachine(store);
        var raise = new Command.RaiseVersion(ClusterVersion.WITH_SEPARATE_VALUES);
        var put = new Command.Put(Keyspaces.DEFAULT, key(1), value(1));
        var first = Entry.command(1, 1, CommandCodec.encode(raise));
        var second = Entry.command(1, 2, CommandCodec.encode(put));
        assertTrue(state.apply(List.of(first)).isPresent());
        assertTrue(state.apply(List.of(second)).isPresent());
        store.flush();
        assertEquals(value(1), firstValueOfRange());

        flipBitInBlobFile();
        assertThrows(StoreDamagedException.class, this::firstValueOfRange);
    }

    @Test
    void aScrubFindsAFlippedBitInASupersededValue() throws IOException {
        store.addValues();
        var state = new KeyValueMachine(store);
        var raise = new Command.RaiseVersion(ClusterVersion.WITH_SEPARATE_VALUES);
        var old = new Command.Put(Keyspaces.DEFAULT, key(1), value(1));
        var live = new Command.Put(Keyspaces.DEFAULT, key(1), key(1));
        for (Command command : List.of(raise, old, live)) {
            var entry = Entry.command(1, state.applied().index() + 1, CommandCodec.encode(command));
            assertTrue(state.apply(List.of(entry)).isPresent());
        }
        store.flush();
        assertTrue(scrubbedBytes() > VALUE_BYTES);

        flipBitInBlobFile();
        assertEquals(key(1), firstValueOfRange());
        assertThrows(StoreDamagedException.class, this::scrubbedBytes);
    }

    private long scrubbedBytes() {
        try (ScrubScan scan = new KeyValueMachine(store).scrub()) {
            while (scan.readMore(1)) {}
            assertTrue(scan.matchesDigest());
            return scan.bytes();
        }
    }

    @Test
    void anUnverifiedReadHidesNoCorruptBlockFromLaterReads() throws IOException {
        store.flush();
        store.addValues();
        write(batch -> Stream.of(1, 2, 3).forEach(i -> batch.put(VALUES, key(i), value(i))));
        store.flush();
        // The bit is in the second row of the index, which a read of the first does not reach.
        flipBit(files(".sst").getLast(), 36);

        try (StoreView view = store.view()) {
            assertEquals(Optional.of(value(1)), view.getUnverified(VALUES, key(1)));
            assertThrows(StoreDamagedException.class, () -> view.get(VALUES, key(1)));
        }
    }

    private Bytes firstValueOfRange() {
        try (KeyValueView view = new KeyValueMachine(store).view();
                RangeCursor keys = view.range(Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY)) {
            return keys.next(1, VALUE_BYTES).versions().getFirst().version().value();
        }
    }

    private void flipBitInBlobFile() throws IOException {
        Path file = files(".blob").getLast();
        flipBit(file, (int) Files.size(file) / 2 + 100);
    }

    private void flipBit(Path file, int offset) throws IOException {
        store.close();
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
        open();
    }
}
