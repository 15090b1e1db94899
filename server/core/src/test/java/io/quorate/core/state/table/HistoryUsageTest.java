package io.quorate.core.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryUsageTest {

    private static HistoryUsage after(int changes) {
        HistoryUsage usage = HistoryUsage.NONE;
        for (int revision = 1; revision <= changes; revision++) usage = usage.plus(revision, 100);
        return usage;
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 640, 5_000})
    void aCompactionLeavesAtMostAThirtiethOfTheHistoryTooMuch(int changes) {
        HistoryUsage full = after(changes);
        for (int revision = 1; revision <= changes; revision++) {
            long excess = full.compacted(revision).bytes() - 100L * (changes - revision);
            assertTrue(
                    excess >= 0 && excess <= full.bytes() / 30,
                    "at revision " + revision + ": " + excess);
        }
    }

    @Test
    void theRowStaysSmall() {
        HistoryUsage usage = after(64_000);
        assertTrue(usage.closed().size() <= HistoryUsage.CLOSED_SPANS_MAX);
        assertEquals(6_400_000, usage.bytes());
        assertEquals(usage, HistoryUsage.decode(usage.encode()));
    }
}
