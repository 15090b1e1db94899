package io.quorate.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.engine.LogId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

class NearbySourceTest {

    private final NearbySource nearby = new NearbySource(SnapshotLimits.defaults());
    private long nowNanos;

    @Test
    void theWaitForANeighbourGrowsWithTheSnapshot() {
        assertEquals(32 + 1024, secondsWaited(0, offer(100, 8L << 30)));
    }

    @Test
    void aMemberWaitsLongAgainOnlyAfterItsLogHasGoneOn() {
        assertEquals(32, secondsWaited(0, offer(100, 1)));
        assertEquals(2, secondsWaited(100, offer(200, 1)));
        assertEquals(32, secondsWaited(201, offer(300, 1)));
    }

    private static Manifest offer(long index, long bytes) {
        var file = new SnapshotFile("DATA", bytes, Bytes.wrap(new byte[ContentHash.BYTES]));
        return new Manifest(new LogId(1, index), index, List.of(file));
    }

    /** The offers begin after a minute, and a neighbour always says that it prepares. */
    private int secondsWaited(long commitIndex, Manifest offered) {
        nowNanos += TimeUnit.MINUTES.toNanos(1);
        for (int second = 0; second < 10_000; second++) {
            if (!nearby.defers(nowNanos, offered, 0, false)) return second;
            nearby.preparing(nowNanos, commitIndex);
            nowNanos += TimeUnit.SECONDS.toNanos(1);
        }
        throw new AssertionError("the wait does not end");
    }
}
