package io.quorate.core.store;

import static io.quorate.core.store.ColumnFamily.LATEST;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

class OverlayStoreTest {

    private static final int KEYS = 24;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void readsLikeAStoreThatTookAllWritesAndLeavesItsBaseAlone(long seed) {
        var random = new SplittableRandom(seed);
        var base = new MemoryStore();
        var whole = new MemoryStore();
        for (int i = 0; i < 20; i++) change(random.nextLong(), base, whole);
        List<Bytes> inBase = rows(base, 0, KEYS);
        var overlay = new OverlayStore(base);

        for (int i = 0; i < 40; i++) {
            List<Bytes> before = rows(whole, 0, KEYS);
            try (StoreView earlier = overlay.view()) {
                change(random.nextLong(), overlay, whole);
                assertEquals(before, rows(earlier, 0, KEYS));
            }
            int from = random.nextInt(KEYS);
            int to = random.nextInt(from, KEYS + 1);
            assertEquals(rows(whole, from, to), rows(overlay, from, to));
            assertEquals(whole.get(LATEST, key(from)), overlay.get(LATEST, key(from)));
        }
        assertEquals(inBase, rows(base, 0, KEYS));
    }

    private static void change(long seed, Store... stores) {
        for (Store store : stores) {
            var random = new SplittableRandom(seed);
            StoreBatch batch = store.batch();
            for (int i = 0; i < 3; i++) {
                int at = random.nextInt(KEYS);
                switch (random.nextInt(8)) {
                    case 0 -> batch.deleteRange(LATEST, key(at), key(at + 3));
                    case 1, 2 -> batch.delete(LATEST, key(at));
                    default -> batch.put(LATEST, key(at), key(random.nextInt(100)));
                }
            }
            store.write(batch);
        }
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) number});
    }

    private static List<Bytes> rows(Store store, int from, int to) {
        try (StoreView view = store.view()) {
            return rows(view, from, to);
        }
    }

    private static List<Bytes> rows(StoreView view, int from, int to) {
        List<Bytes> rows = new ArrayList<>();
        try (StoreCursor cursor = view.cursor(LATEST, key(0), key(to))) {
            for (cursor.seek(key(from)); cursor.isValid(); cursor.next())
                rows.addAll(List.of(cursor.key(), cursor.value()));
        }
        return rows;
    }
}
