package io.quorate.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class NearbySourceTest {

    @Test
    void theWaitForANeighbourGrowsWithTheSnapshot() {
        assertEquals(32, secondsWaited(1 << 20));
        assertEquals(32 + 1024, secondsWaited(8L << 30));
    }

    private static int secondsWaited(long bytes) {
        var nearby = new NearbySource(SnapshotLimits.defaults());
        for (int second = 0; second < 10_000; second++) {
            long nowNanos = TimeUnit.SECONDS.toNanos(second);
            if (!nearby.defers(nowNanos, bytes, 0, false)) return second;
            nearby.preparing(nowNanos);
        }
        throw new AssertionError("the wait does not end");
    }
}
