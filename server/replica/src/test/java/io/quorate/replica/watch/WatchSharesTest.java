package io.quorate.replica.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.replica.Idle;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Two groups of one node. */
class WatchSharesTest {
    private static final WatchLimits LIMITS =
            new WatchLimits(2, 10_000, 1_000, 100, 64, 100_000, 1, 1);

    private final WatchShares shares = Idle.watchShares(LIMITS);
    private final WatchedMachine one = new WatchedMachine(LIMITS, shares);
    private final WatchedMachine other = new WatchedMachine(LIMITS, shares.another());

    private static boolean watches(WatchedMachine group, RecordingSink sink) {
        return group.hub.open(WatchedMachine.key("a"), 0, 1_000, sink).isPresent();
    }

    @Test
    void theLimitOnWatchesIsTheNodes() {
        assertTrue(watches(one, new RecordingSink(1_000)));
        assertTrue(watches(other, new RecordingSink(1_000)));
        assertFalse(watches(other, new RecordingSink(1_000)));
        one.hub.stop();
        assertTrue(watches(other, new RecordingSink(1_000)));
    }

    @Test
    void aGroupThatHasFallenQuietGivesRecentChangesUpForABusyOne() {
        for (WatchedMachine busy : List.of(one, other)) {
            var sink = new RecordingSink(1_000);
            watches(busy, sink);
            for (int i = 0; i < 100; i++) {
                busy.apply(WatchedMachine.put("a", "v".repeat(100)));
                one.settle();
                other.settle();
            }
            assertEquals(100, sink.events().size());
        }
        assertEquals(5_000, (double) one.hub.recentBytes(), 500.0);
        assertEquals(5_000, (double) other.hub.recentBytes(), 500.0);
    }
}
