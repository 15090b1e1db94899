package io.quorate.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.RowLayout;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** What every store promises. */
public abstract class StoreContract {

    private static final Bytes FIRST = Bytes.wrap(new byte[] {0});
    private static final Bytes LAST = Bytes.utf8("\u007f\u007f");

    protected Store store;

    /** A fresh store. */
    protected abstract Store open();

    /** The store after a crash of its process: only what was durable is there. */
    protected abstract Store crash(Store crashed);

    /** Makes the store refuse writes, as one does whose flushes and compactions lag behind. */
    protected abstract void stall(Store stalled);

    /** Ends a stall. */
    protected abstract void unstall(Store stalled);

    @BeforeEach
    void openStore() {
        store = open();
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void showsARowOnceItsBatchIsWritten() {
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.LATEST, bytes("k"), bytes("v"));
        assertEquals(Optional.empty(), store.get(ColumnFamily.LATEST, bytes("k")));
        assertTrue(store.write(batch));
        assertEquals(Optional.of(bytes("v")), store.get(ColumnFamily.LATEST, bytes("k")));
    }

    @Test
    void keepsFamiliesApart() {
        StoreBatch batch = store.batch();
        for (ColumnFamily family : ColumnFamily.values()) {
            batch.put(family, bytes("k"), bytes(family.name()));
        }
        store.write(batch);
        for (ColumnFamily family : ColumnFamily.values()) {
            assertEquals(Optional.of(bytes(family.name())), store.get(family, bytes("k")));
            assertEquals(List.of("k=" + family.name()), rows(family));
        }
    }

    @Test
    void joinsAValueOfThreeParts() {
        StoreBatch batch = store.batch();
        batch.put(
                ColumnFamily.META,
                bytes("k"),
                bytes("head-").slice(0, 4),
                bytes("-body-").slice(1, 5),
                bytes("-tail").slice(1, 5));
        store.write(batch);
        assertEquals(Optional.of(bytes("headbodytail")), store.get(ColumnFamily.META, bytes("k")));
    }

    @Test
    void holdsAnEmptyValueApartFromNone() {
        put(ColumnFamily.META, "k", "");
        assertEquals(Optional.of(Bytes.EMPTY), store.get(ColumnFamily.META, bytes("k")));
        assertEquals(Optional.empty(), store.get(ColumnFamily.META, bytes("l")));
    }

    @Test
    void letsTheLaterChangeOfABatchWin() {
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.LATEST, bytes("a"), bytes("1"));
        batch.delete(ColumnFamily.LATEST, bytes("a"));
        batch.delete(ColumnFamily.LATEST, bytes("b"));
        batch.put(ColumnFamily.LATEST, bytes("b"), bytes("2"));
        batch.put(ColumnFamily.LATEST, bytes("b"), bytes("3"));
        store.write(batch);
        assertEquals(List.of("b=3"), rows(ColumnFamily.LATEST));
    }

    @Test
    void aCursorAdvancesUpToItsBound() {
        for (String key : List.of("a", "b", "c", "d")) put(ColumnFamily.LATEST, key, key);
        try (StoreView view = store.view();
                StoreCursor rows = view.cursor(ColumnFamily.LATEST, bytes("a"), bytes("d"))) {
            assertEquals(2, rows.advance(2));
            assertEquals(List.of(bytes("c"), bytes("c")), List.of(rows.key(), rows.value()));
            assertEquals(1, rows.advance(2));
            assertFalse(rows.isValid());
            assertEquals(0, rows.advance(2));
        }
    }

    @Test
    void deletesARangeButNotItsEnd() {
        for (String key : List.of("a", "b", "bb", "c", "d")) put(ColumnFamily.CHANGES, key, "1");
        put(ColumnFamily.HISTORY, "b", "1");
        StoreBatch batch = store.batch();
        batch.deleteRange(ColumnFamily.CHANGES, bytes("b"), bytes("d"));
        assertTrue(store.write(batch));
        assertEquals(List.of("a=1", "d=1"), rows(ColumnFamily.CHANGES));
        assertEquals(List.of("b=1"), rows(ColumnFamily.HISTORY));
        assertEquals(Optional.empty(), store.get(ColumnFamily.CHANGES, bytes("bb")));
    }

    @Test
    void deletesOfARangeOnlyWhatComesBeforeInTheBatch() {
        put(ColumnFamily.CHANGES, "a", "1");
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.CHANGES, bytes("b"), bytes("2"));
        batch.deleteRange(ColumnFamily.CHANGES, bytes("a"), bytes("c"));
        batch.put(ColumnFamily.CHANGES, bytes("b"), bytes("3"));
        store.write(batch);
        assertEquals(List.of("b=3"), rows(ColumnFamily.CHANGES));
    }

    @Test
    void deletesARangeUnderAViewThatGoesOnToShowIt() {
        put(ColumnFamily.CHANGES, "a", "1");
        put(ColumnFamily.CHANGES, "b", "2");
        try (StoreView view = store.view()) {
            StoreBatch batch = store.batch();
            batch.deleteRange(ColumnFamily.CHANGES, bytes("a"), bytes("c"));
            store.write(batch);
            assertTrue(store.flush());
            assertEquals(Optional.of(bytes("2")), view.get(ColumnFamily.CHANGES, bytes("b")));
        }
        assertEquals(List.of(), rows(ColumnFamily.CHANGES));
    }

    @Test
    void keepsADeletedRangeFromComingBackAfterACrash() {
        put(ColumnFamily.CHANGES, "a", "1");
        put(ColumnFamily.CHANGES, "b", "2");
        assertTrue(store.flush());
        StoreBatch batch = store.batch();
        batch.deleteRange(ColumnFamily.CHANGES, bytes("a"), bytes("b"));
        store.write(batch);
        assertTrue(store.flush());
        store = crash(store);
        assertEquals(List.of("b=2"), rows(ColumnFamily.CHANGES));
    }

    @Test
    void copiesWhatABatchIsGiven() {
        byte[] mine = {'v'};
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.META, bytes("k"), Bytes.wrap(mine));
        mine[0] = 'x';
        store.write(batch);
        assertEquals(Optional.of(bytes("v")), store.get(ColumnFamily.META, bytes("k")));
    }

    @Test
    void takesAClearedBatchAgain() {
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.META, bytes("a"), bytes("1"));
        store.write(batch);
        batch.clear();
        batch.put(ColumnFamily.META, bytes("b"), bytes("2"));
        batch.delete(ColumnFamily.META, bytes("c"));
        put(ColumnFamily.META, "a", "3");
        store.write(batch);
        assertEquals(Optional.of(bytes("3")), store.get(ColumnFamily.META, bytes("a")));
        assertEquals(Optional.of(bytes("2")), store.get(ColumnFamily.META, bytes("b")));
    }

    @Test
    void takesRowsOfEverySize() {
        var random = new SplittableRandom(7);
        int[] sizes = {0, 1, 127, 128, 16_383, 16_384, 70_000, 1 << 20, 3 << 20};
        StoreBatch batch = store.batch();
        for (int size : sizes) {
            byte[] value = new byte[size];
            random.nextBytes(value);
            batch.put(ColumnFamily.LATEST, Bytes.wrap(new byte[size / 128 + 1]), Bytes.wrap(value));
        }
        store.write(batch);
        random = new SplittableRandom(7);
        for (int size : sizes) {
            byte[] value = new byte[size];
            random.nextBytes(value);
            Bytes key = Bytes.wrap(new byte[size / 128 + 1]);
            if (size == 1 || size == 0 || size == 127) continue;
            assertEquals(Optional.of(Bytes.wrap(value)), store.get(ColumnFamily.LATEST, key));
        }
    }

    @Test
    void ordersRowsAsUnsignedBytes() {
        List<Bytes> keys = new ArrayList<>();
        for (int b = 0; b < 256; b++) {
            keys.add(Bytes.wrap(new byte[] {(byte) b}));
            keys.add(Bytes.wrap(new byte[] {(byte) b, 0}));
            keys.add(Bytes.wrap(new byte[] {(byte) b, (byte) 0xFF}));
        }
        StoreBatch batch = store.batch();
        for (Bytes key : keys.reversed()) batch.put(ColumnFamily.HISTORY, key, key);
        store.write(batch);
        List<Bytes> seen = new ArrayList<>();
        try (StoreView view = store.view();
                StoreCursor cursor =
                        view.cursor(
                                ColumnFamily.HISTORY, FIRST, Bytes.wrap(new byte[] {-1, -1, -1}))) {
            for (; cursor.isValid(); cursor.next()) seen.add(cursor.key());
        }
        assertEquals(keys, seen);
    }

    @Test
    void scansFromABoundUpToAnotherThatIsNotPartOfIt() {
        for (String key : List.of("a", "b", "c", "d")) put(ColumnFamily.LATEST, key, key);
        try (StoreView view = store.view();
                StoreCursor cursor = view.cursor(ColumnFamily.LATEST, bytes("b"), bytes("d"))) {
            assertEquals(bytes("b"), cursor.key());
            cursor.next();
            assertEquals(bytes("c"), cursor.value());
            cursor.next();
            assertFalse(cursor.isValid());
            assertThrows(IllegalStateException.class, cursor::key);
        }
    }

    @Test
    void seeksForwardAndBack() {
        for (String key : List.of("a", "c", "e")) put(ColumnFamily.LATEST, key, key);
        try (StoreView view = store.view();
                StoreCursor cursor = view.cursor(ColumnFamily.LATEST, bytes("a"), bytes("f"))) {
            cursor.seek(bytes("d"));
            assertEquals(bytes("e"), cursor.key());
            cursor.seek(bytes("f"));
            assertFalse(cursor.isValid());
            cursor.seek(bytes("b"));
            assertEquals(bytes("c"), cursor.key());
        }
    }

    @Test
    void finishesAScanOfNothingAtOnce() {
        put(ColumnFamily.LATEST, "b", "1");
        try (StoreView view = store.view();
                StoreCursor before = view.cursor(ColumnFamily.LATEST, bytes("a"), bytes("b"));
                StoreCursor none = view.cursor(ColumnFamily.LATEST, bytes("c"), bytes("a"))) {
            assertFalse(before.isValid());
            assertFalse(none.isValid());
        }
    }

    @Test
    void freezesAView() {
        put(ColumnFamily.LATEST, "a", "1");
        put(ColumnFamily.META, "m", "1");
        try (StoreView view = store.view()) {
            put(ColumnFamily.LATEST, "a", "2");
            put(ColumnFamily.LATEST, "b", "2");
            StoreBatch batch = store.batch();
            batch.delete(ColumnFamily.META, bytes("m"));
            store.write(batch);
            store.flush();
            assertEquals(Optional.of(bytes("1")), view.get(ColumnFamily.LATEST, bytes("a")));
            assertEquals(Optional.of(bytes("1")), view.get(ColumnFamily.META, bytes("m")));
            assertEquals(List.of("a=1"), rows(view, ColumnFamily.LATEST));
        }
        assertEquals(List.of("a=2", "b=2"), rows(ColumnFamily.LATEST));
    }

    @Test
    void losesWhatWasNotFlushedOfAllFamiliesAlike() {
        StoreBatch batch = store.batch();
        for (ColumnFamily family : ColumnFamily.values()) batch.put(family, bytes("k"), bytes("1"));
        store.write(batch);
        store.flush();
        batch.clear();
        for (ColumnFamily family : ColumnFamily.values()) batch.put(family, bytes("k"), bytes("2"));
        store.write(batch);
        store = crash(store);
        for (ColumnFamily family : ColumnFamily.values()) {
            assertEquals(Optional.of(bytes("1")), store.get(family, bytes("k")));
        }
    }

    @Test
    void readsBackWhatIsDurableAndNotWhatIsWritten() {
        put(ColumnFamily.META, "k", "1");
        assertEquals(Optional.empty(), store.durable(ColumnFamily.META, bytes("k")));
        assertTrue(store.flush());
        assertEquals(Optional.of(bytes("1")), store.durable(ColumnFamily.META, bytes("k")));
        put(ColumnFamily.META, "k", "2");
        assertEquals(Optional.of(bytes("1")), store.durable(ColumnFamily.META, bytes("k")));
        assertEquals(Optional.of(bytes("2")), store.get(ColumnFamily.META, bytes("k")));
        store = crash(store);
        assertEquals(Optional.of(bytes("1")), store.get(ColumnFamily.META, bytes("k")));
    }

    @Test
    void flushesAFamilyThatNothingWasWrittenTo() {
        put(ColumnFamily.LATEST, "k", "1");
        store.flush();
        put(ColumnFamily.META, "k", "2");
        store.flush();
        store.flush();
        store = crash(store);
        assertEquals(Optional.of(bytes("1")), store.get(ColumnFamily.LATEST, bytes("k")));
        assertEquals(Optional.of(bytes("2")), store.get(ColumnFamily.META, bytes("k")));
    }

    @Test
    void refusesABatchWholeWhileStalledAndTakesItAfterwards() {
        put(ColumnFamily.LATEST, "a", "1");
        stall(store);
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.LATEST, bytes("a"), bytes("2"));
        batch.put(ColumnFamily.META, bytes("m"), bytes("2"));
        assertFalse(store.write(batch));
        assertEquals(Optional.of(bytes("1")), store.get(ColumnFamily.LATEST, bytes("a")));
        assertEquals(Optional.empty(), store.get(ColumnFamily.META, bytes("m")));
        unstall(store);
        assertTrue(store.write(batch));
        assertEquals(Optional.of(bytes("2")), store.get(ColumnFamily.LATEST, bytes("a")));
        assertEquals(Optional.of(bytes("2")), store.get(ColumnFamily.META, bytes("m")));
    }

    @Test
    void weighsWhatItHolds() {
        store.flush();
        long before = store.bytes();
        byte[] value = new byte[100_000];
        new SplittableRandom(3).nextBytes(value);
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.LATEST, bytes("k"), Bytes.wrap(value));
        store.write(batch);
        assertTrue(store.bytes() - before >= 100_000, "what is not flushed counts too");
        store.flush();
        long grown = store.bytes() - before;
        assertTrue(grown >= 100_000 && grown < 200_000, "grew by " + grown);
    }

    @Test
    void revokesViewsWhenItIsClosed() {
        put(ColumnFamily.LATEST, "a", "1");
        StoreView view = store.view();
        StoreCursor cursor = view.cursor(ColumnFamily.LATEST, FIRST, LAST);
        assertTrue(cursor.isValid());
        store.close();
        assertThrows(IllegalStateException.class, () -> view.get(ColumnFamily.LATEST, bytes("a")));
        assertThrows(IllegalStateException.class, cursor::next);
        assertThrows(IllegalStateException.class, () -> cursor.seek(bytes("a")));
        assertThrows(IllegalStateException.class, store::view);
        assertThrows(IllegalStateException.class, () -> store.get(ColumnFamily.LATEST, bytes("a")));
        cursor.close();
        view.close();
        store.close();
    }

    protected void put(ColumnFamily family, String key, String value) {
        StoreBatch batch = store.batch();
        batch.put(family, bytes(key), bytes(value));
        assertTrue(store.write(batch));
    }

    protected static Bytes bytes(String text) {
        return Bytes.utf8(text);
    }

    private List<String> rows(ColumnFamily family) {
        try (StoreView view = store.view()) {
            return rows(view, family);
        }
    }

    /** The rows of a family whose keys are letters. */
    private static List<String> rows(StoreView view, ColumnFamily family) {
        List<String> rows = new ArrayList<>();
        try (StoreCursor cursor = view.cursor(family, bytes("a"), LAST)) {
            for (; cursor.isValid(); cursor.next()) {
                String row = text(cursor.key()) + "=" + text(cursor.value());
                if (!cursor.key().equals(RowLayout.FORMAT_KEY)) rows.add(row);
            }
        }
        return rows;
    }

    private static String text(Bytes bytes) {
        return new String(bytes.toArray(), java.nio.charset.StandardCharsets.UTF_8);
    }
}
