package io.quorate.core.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HistoryUsageTest {

    private static final long LIMIT = 64_000;

    private static HistoryUsage after(int changes) {
        HistoryUsage usage = HistoryUsage.NONE;
        for (int revision = 1; revision <= changes; revision++)
            usage = usage.plus(revision, 100, LIMIT);
        return usage;
    }

    @Test
    void aCompactionLeavesAtMostASixtyFourthOfTheLimitTooMuch() {
        HistoryUsage full = after(640);
        for (int revision = 1; revision <= 640; revision++) {
            long excess = full.compacted(revision).bytes() - 100L * (640 - revision);
            assertTrue(
                    excess >= 0 && excess <= LIMIT / 64, "at revision " + revision + ": " + excess);
        }
    }

    @Test
    void theRowStaysSmallFarBeyondTheLimit() {
        HistoryUsage usage = after(64_000);
        assertEquals(HistoryUsage.CLOSED_SPANS_MAX, usage.closed().size());
        assertEquals(100 * LIMIT, usage.bytes());
        assertEquals(usage, HistoryUsage.decode(usage.encode()));
    }
}
