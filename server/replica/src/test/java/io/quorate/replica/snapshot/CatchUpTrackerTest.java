package io.quorate.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Members;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

class CatchUpTrackerTest {

    private static final NodeId LATE = new NodeId("n3");
    private static final long TIMEOUT = 60;

    private final CatchUpTracker catchingUp = new CatchUpTracker(TIMEOUT);

    private static EngineStatus leader(long lastIndex, Map<NodeId, Long> matchIndexes) {
        return EngineValues.status(
                EngineStatus.Role.LEADER,
                1,
                Optional.empty(),
                lastIndex,
                lastIndex,
                new TreeMap<>(matchIndexes),
                Members.NONE);
    }

    private void matches(long nowNanos, long index, long lastIndex) {
        catchingUp.tick(nowNanos, leader(lastIndex, Map.of(LATE, index)));
    }

    @Test
    void theJournalIsRetainedUntilTheMemberHasCaughtUp() {
        assertEquals(Long.MAX_VALUE, catchingUp.neededIndex());
        catchingUp.begin(0, LATE, 100);
        assertEquals(100, catchingUp.neededIndex());
        matches(1, 0, 1_000);
        assertEquals(100, catchingUp.neededIndex(), "it has not said yet that it agrees there");
        matches(2, 400, 1_100);
        assertEquals(400, catchingUp.neededIndex());
        matches(3, 1_099, 1_200);
        assertEquals(1_099, catchingUp.neededIndex());
        matches(4, 1_200, 1_300);
        assertTrue(catchingUp.isEmpty());
    }

    @Test
    void aMemberWithoutProgressTimesOut() {
        catchingUp.begin(0, LATE, 100);
        matches(TIMEOUT - 1, 101, 1_000);
        matches(2 * TIMEOUT - 2, 101, 1_000);
        assertEquals(101, catchingUp.neededIndex());
        matches(2 * TIMEOUT - 1, 101, 1_000);
        assertTrue(catchingUp.isEmpty());
    }

    /** It was removed, or another leads. */
    @Test
    void aMemberThatThisNodeDoesNotLeadIsDropped() {
        catchingUp.begin(0, LATE, 100);
        catchingUp.tick(1, leader(1_000, Map.of()));
        assertTrue(catchingUp.isEmpty());
    }
}
