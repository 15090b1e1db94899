package io.quorate.core.state;

import static io.quorate.core.command.Keyspaces.DEFAULT;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Selection;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.state.batch.WatchEventBuffer;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.core.state.mvcc.PurgeRows.PurgeRange;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.state.table.TestKeyspaces;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreView;
import io.quorate.replica.storage.MemoryStates;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** What must not change when a store keeps large values apart from their keys. */
class LargeValuesTest {

    private static final int LARGE_BYTES = 100;
    private static final int OTHER_KEYSPACE = 2;
    private static final Keys.Range ALL = new Keys.Range(DEFAULT, Bytes.EMPTY, Bytes.EMPTY);

    private final MemoryStore store = new MemoryStore().separatingFrom(LARGE_BYTES);
    private KeyValueMachine state = upgraded(store);

    private static KeyValueMachine upgraded(MemoryStore store) {
        TestKeyspaces.createIn(store, DEFAULT, OTHER_KEYSPACE);
        var state = new KeyValueMachine(store, 0);
        apply(state, new Command.RaiseVersion(ClusterVersion.WITH_SEPARATE_VALUES));
        return state;
    }

    private static List<Entry> next(KeyValueMachine state, Command command) {
        return List.of(Entry.command(1, state.applied().index() + 1, CommandCodec.encode(command)));
    }

    private static Outcome apply(KeyValueMachine state, Command command) {
        while (true) {
            List<Outcome> outcomes = state.apply(next(state, command)).orElseThrow();
            if (!outcomes.isEmpty()) return outcomes.getFirst();
        }
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key" + number);
    }

    private static Bytes value(int number, int bytes) {
        byte[] value = new byte[bytes];
        Arrays.fill(value, (byte) number);
        return Bytes.wrap(value);
    }

    private static Command.Put put(int number) {
        return new Command.Put(DEFAULT, key(number), value(number, LARGE_BYTES));
    }

    private int valuesAfterPurge() {
        apply(state, new Command.Put(DEFAULT, Bytes.utf8("small"), Bytes.EMPTY));
        apply(state, new Command.Compact(state.revision()));
        try (KeyValueView view = state.view()) {
            PurgePage page = view.purgePage(ChangeId.first(0), Integer.MAX_VALUE);
            assertTrue(state.purge(page));
            assertTrue(state.purge(new PurgeRange(ChangeId.first(0), page.next())));
        }
        try (StoreView view = store.view()) {
            return StoredValues.requireNoOrphans(view, state.compactedRevision());
        }
    }

    private Bytes row(int number) {
        return store.get(ColumnFamily.LATEST, RowLayout.latest(DEFAULT, key(number))).orElseThrow();
    }

    private Digest scrubbed() {
        try (DigestScan scan = state.view().scan()) {
            while (scan.readMore(Long.MAX_VALUE)) {}
            return scan.digest();
        }
    }

    private static Command comparingAll(Compare.Relation by, Bytes operand) {
        var compare = new Compare(ALL, new Compare.Test.Value(by, operand));
        return new Command.Txn(List.of(compare), List.of(), List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {LARGE_BYTES, Integer.MAX_VALUE})
    void aCompareCountsTheLookupsOfLargeValuesWhateverTheLayout(int separatedFrom) {
        state = upgraded(new MemoryStore().separatingFrom(separatedFrom));
        Bytes value = value(1, Limits.LARGE_VALUE_BYTES_MIN);
        for (int i = 0; i < 2_600; i++) apply(state, new Command.Put(DEFAULT, key(i), value));
        Command readsAll = comparingAll(Compare.Relation.EQUAL, value);
        var holds = new Outcome.Txn(state.revision(), Outcome.Branch.SUCCESS, List.of());
        assertEquals(holds, apply(state, readsAll));

        apply(state, new Command.RaiseVersion(ClusterVersion.WITH_SAFE_RECOVERY));
        assertEquals(
                new Outcome.Refused(new Rejection.TooManyBytes(Limits.ENTRY_READ_BYTES_MAX)),
                apply(state, readsAll));
        Bytes other = value(2, value.size());
        assertEquals(holds, apply(state, comparingAll(Compare.Relation.NOT_EQUAL, other)));
        assertEquals(holds, apply(state, comparingAll(Compare.Relation.NOT_EQUAL, Bytes.EMPTY)));
        assertEquals(holds, apply(state, comparingAll(Compare.Relation.GREATER, Bytes.EMPTY)));
    }

    @Test
    void watchesReadFromTheStoreWhatOneEntrySupersedesOfManyLargeValues() {
        int keys = WatchEventBuffer.LOOKUPS_MAX + 2;
        for (int i = 0; i < keys; i++) apply(state, put(1_000 + i));
        state = new KeyValueMachine(store, 0);
        state.events().enable();
        apply(state, new Command.Delete(ALL, Previous.LEFT_OUT));
        assertEquals(List.of(), state.events().all());
        Bytes last = RowLayout.latest(DEFAULT, key(1_000 + keys - 1));
        assertEquals(
                Optional.of(new KeySpan(RowLayout.latest(DEFAULT, key(1_000)), last.successor())),
                state.events().unbuffered());
    }

    @Test
    void aBatchEndsEarlyIfItLooksUpManyValuesForWatches() {
        int keys = 2 * Limits.APPLY_WORK_BYTES_MAX / Limits.LARGE_VALUE_LOOKUP_BYTES;
        for (int i = 0; i < keys; i++) apply(state, put(i));
        state = new KeyValueMachine(store, 0);
        state.events().enable();
        long next = state.applied().index() + 1;
        List<Entry> overwrites =
                IntStream.range(0, keys)
                        .mapToObj(i -> Entry.command(1, next + i, CommandCodec.encode(put(i))))
                        .toList();
        assertTrue(state.apply(overwrites).orElseThrow().size() <= keys / 2 + 1);
    }

    @Test
    void aValueGetsAStubOnlyOnceOldReleasesAreShutOut() {
        var old = new MemoryStore().separatingFrom(LARGE_BYTES);
        var before = new KeyValueMachine(old, 0);
        apply(before, new Command.RaiseVersion(ClusterVersion.WITH_SEPARATE_VALUES - 1));
        apply(before, put(1));
        try (StoreView view = old.view()) {
            assertEquals(0, StoredValues.requireNoOrphans(view, 0));
        }
        apply(state, put(1));
        assertTrue(VersionRow.isStub(row(1)));
    }

    @Test
    void replicasRefuseTheSameEntriesAndHaveOneDigestWhateverTheirLayout() {
        KeyValueMachine inline = upgraded(new MemoryStore().separatingFrom(Integer.MAX_VALUE));
        for (int i = 0; i < 8; i++) {
            var put = new Command.Put(DEFAULT, key(i), value(i, 1 << 20));
            assertEquals(apply(inline, put), apply(state, put));
        }
        var tooLarge = new Command.Delete(ALL, Previous.WANTED);
        assertInstanceOf(Outcome.Refused.class, apply(inline, tooLarge));
        assertInstanceOf(Outcome.Refused.class, apply(state, tooLarge));
        assertEquals(inline.keyspaces().all(), state.keyspaces().all());
        assertEquals(inline.digest(), state.digest());
        assertEquals(inline.digest(), scrubbed());
    }

    @Test
    void aPurgeFreesOverwrittenAndDeletedValues() {
        for (int i = 0; i < 6; i++) apply(state, put(i % 3));
        apply(state, new Command.Delete(new Keys.One(DEFAULT, key(0)), Previous.LEFT_OUT));
        assertEquals(2, valuesAfterPurge());
        apply(state, new Command.BulkDelete(ALL));
        assertEquals(0, valuesAfterPurge());
    }

    @Test
    void aDeletedKeyspaceLosesItsValuesWithItsRows() {
        apply(state, new Command.Put(OTHER_KEYSPACE, key(1), value(1, LARGE_BYTES)));
        apply(state, new Command.DeleteKeyspace(OTHER_KEYSPACE));
        apply(state, new Command.ExpireLeases(1));
        assertEquals(0, valuesAfterPurge());
    }

    @Test
    void aRestoreKeepsTheValuesOfAnUnfinishedBulkDelete() {
        beginBulkDelete(state);
        assertTrue(state.beginEpoch(1, Members.NONE, 0));
        assertEquals(3, valuesAfterPurge());
    }

    /** The log entry of the delete is lost, as it may be after a disaster failover. */
    @Test
    void aStoreIsOpenedWithoutTheHistoryOfAnUnfinishedBulkDelete() throws IOException {
        var files = new MemoryStates(1);
        try (var directories = StateDirectories.open(files, files, StateKind.KEY_VALUE)) {
            beginBulkDelete(new KeyValueMachine(directories.live()));
            assertTrue(directories.live().flush());
        }
        try (var directories = StateDirectories.open(files, files, StateKind.KEY_VALUE)) {
            Bytes first = RowLayout.change(ChangeId.first(2));
            assertTrue(directories.live().get(ColumnFamily.CHANGES, first).isEmpty());
        }
    }

    /** Puts three keys at revision 1, and copies them into the history of revision 2. */
    private static void beginBulkDelete(KeyValueMachine state) {
        List<Operation> puts = IntStream.range(0, 3).<Operation>mapToObj(i -> put(i)).toList();
        apply(state, new Command.Txn(List.of(), puts, List.of()));
        for (int step = 0; step < 2; step++)
            assertEquals(List.of(), state.apply(next(state, new Command.BulkDelete(ALL))).get());
        try (KeyValueView view = state.view()) {
            Bytes first = RowLayout.change(ChangeId.first(2));
            assertTrue(view.store().get(ColumnFamily.CHANGES, first).isPresent());
        }
    }

    /** With the values gone, any attempt to read one would throw. */
    @Test
    void countsKeysAndComparisonsOfRevisionsReadNoValue() {
        for (int i = 0; i < 40; i++) apply(state, put(i % 2));
        StoreBatch batch = store.batch();
        batch.deleteRange(ColumnFamily.VALUES, Bytes.EMPTY, RowLayout.change(ChangeId.first(99)));
        assertTrue(store.write(batch));
        state = new KeyValueMachine(store, 0);

        var keysOnly =
                new Selection(
                        Selection.Filter.ALL,
                        Selection.Order.NATURAL,
                        Long.MAX_VALUE,
                        Selection.Retained.WITHOUT_VALUE,
                        () -> true);
        try (KeyValueView view = state.view();
                RangeCursor keys = view.rangeAt(DEFAULT, Bytes.EMPTY, Bytes.EMPTY, 5, keysOnly)) {
            assertEquals(2, keys.next(10, 1 << 20).versions().size());
            assertEquals(1, view.countAt(KeySpan.of(ALL), 1, () -> true));
        }
        var exists = new Compare.Test.Number(Compare.Field.VERSION, Compare.Relation.EQUAL, 20);
        var txn = new Command.Txn(List.of(new Compare(ALL, exists)), List.of(put(0)), List.of());
        assertEquals(Outcome.Branch.SUCCESS, ((Outcome.Txn) apply(state, txn)).branch());
    }

    /** The hash of a stub is that of the live version, so it does not match after a delete. */
    @Test
    void aRangeOfThePastHasTheValuesOfOverwrittenAndDeletedKeys() {
        for (int i = 0; i < 3; i++) apply(state, put(i));
        long revision = state.revision();
        apply(state, new Command.Put(DEFAULT, key(0), value(7, LARGE_BYTES)));
        apply(state, new Command.Delete(new Keys.One(DEFAULT, key(1)), Previous.LEFT_OUT));
        try (KeyValueView view = state.view();
                RangeCursor keys =
                        view.rangeAt(DEFAULT, Bytes.EMPTY, Bytes.EMPTY, revision, Selection.ALL)) {
            assertEquals(
                    IntStream.range(0, 3).mapToObj(i -> value(i, LARGE_BYTES)).toList(),
                    keys.next(10, 1 << 20).versions().stream()
                            .map(its -> its.version().value())
                            .toList());
        }
    }

    @Test
    void aScrubFindsACorruptValue() {
        apply(state, put(1));
        Bytes valueKey = VersionRow.whole(row(1)).valueKey();
        store.corrupt(ColumnFamily.VALUES, valueKey, value(2, LARGE_BYTES));
        assertNotEquals(state.digest(), scrubbed());
    }

    @Test
    void aScrubFindsACorruptHashInAStub() {
        apply(state, put(1));
        byte[] stub = row(1).toArray();
        stub[stub.length - 1] ^= 1;
        store.corrupt(ColumnFamily.LATEST, RowLayout.latest(DEFAULT, key(1)), Bytes.wrap(stub));
        assertNotEquals(state.digest(), scrubbed());
    }
}
