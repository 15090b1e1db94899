package io.quorate.adapter.rocks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.MutableColumnFamilyOptions;

import java.nio.file.Path;

class WriteThrottleTest {

    private static final long MILLI = 1_000_000;

    private long rate = 1_000_000;
    private long now;
    private final WriteThrottle throttle = new WriteThrottle(() -> rate, () -> now);

    @Test
    void aRefusedBatchWaitsForItsOwnBytesAndThoseBeforeItAndTheNextOnlyForItsOwn() {
        throttle.written(20_000);
        assertFalse(throttle.isWaiting());
        throttle.refused(30_000);
        now = 49 * MILLI;
        assertTrue(throttle.isWaiting());
        now = 51 * MILLI;
        assertFalse(throttle.isWaiting());
        throttle.written(30_000);
        now = 79 * MILLI;
        assertTrue(throttle.isWaiting());
        now = 81 * MILLI;
        assertFalse(throttle.isWaiting());
    }

    @Test
    void theWaitEndsWithTheLimit() {
        throttle.refused(1 << 30);
        assertTrue(throttle.isWaiting());
        rate = 0;
        assertFalse(throttle.isWaiting());
    }

    /** Without the throttle, each try adds to the debt, and no batch gets through. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aWriterThatTriesAllTheTimeGetsThroughASlowedStore(@TempDir Path directory)
            throws Exception {
        try (var store = TestStores.open(directory)) {
            RocksStalls.change(
                    store,
                    ColumnFamily.META,
                    MutableColumnFamilyOptions.builder()
                            .setLevel0FileNumCompactionTrigger(1000)
                            .setLevel0SlowdownWritesTrigger(1)
                            .build());
            store.flush();
            long refusals = 0;
            for (int i = 0; i < 40; i++) {
                StoreBatch batch = store.batch();
                batch.put(
                        ColumnFamily.LATEST, Bytes.utf8("k" + i), Bytes.wrap(new byte[128 << 10]));
                while (!store.write(batch)) refusals++;
            }
            assertTrue(refusals > 0, "the store was slowed down");
        }
    }
}
