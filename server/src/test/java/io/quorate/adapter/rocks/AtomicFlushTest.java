package io.quorate.adapter.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/** A store that flushes by itself, because one family fills its memory. */
final class AtomicFlushTest {

    private static final Bytes LAST = Bytes.utf8("last");
    private static final int ROWS = 400;
    private static final int ROW_BYTES = 64 << 10;
    private static final RocksLimits SMALL = new RocksLimits(8 << 20, 5 << 20, 1, 100);

    @TempDir Path directory;

    private static Bytes number(int number) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    /** Closing flushes nothing, like a crash. */
    @Test
    void afterACrashAllFamiliesAreOfOneMoment() throws StoreOpenException {
        try (RocksStore store = TestStores.open(directory, SMALL)) {
            StoreBatch batch = store.batch();
            for (int i = 1; i <= ROWS; i++) {
                batch.clear();
                batch.put(ColumnFamily.CHANGES, number(i), Bytes.wrap(new byte[ROW_BYTES]));
                batch.put(ColumnFamily.META, LAST, number(i));
                while (!store.write(batch)) Thread.onSpinWait();
            }
        }
        try (RocksStore store = TestStores.open(directory, SMALL)) {
            int rows = 0;
            while (store.get(ColumnFamily.CHANGES, number(rows + 1)).isPresent()) rows++;
            assertTrue(rows > 0, "nothing was flushed");
            assertEquals(Optional.of(number(rows)), store.get(ColumnFamily.META, LAST));
        }
    }
}
