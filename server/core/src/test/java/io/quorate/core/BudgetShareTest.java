package io.quorate.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;

class BudgetShareTest {
    private final BudgetShare one = BudgetShare.of(25_600);
    private final BudgetShare other = one.newShare();

    @Test
    void aGroupGetsWhatTheOthersLeaveAndAlwaysAMinimum() {
        one.hold(20_000);
        assertEquals(25_600, one.capacity());
        assertEquals(5_600, other.capacity());
        one.hold(30_000);
        assertEquals(100, other.capacity());
        one.hold(0);
        assertEquals(25_600, other.capacity());
    }

    @Test
    void theLargestCachesShrinkToOneLevelAndSmallOnesStay() {
        BudgetShare small = one.newShare();
        one.hold(25_000);
        small.hold(600);
        assertEquals(25_000, one.retainLimit());
        other.hold(10_000);
        assertEquals(
                List.of(15_000L, 10_000L, 600L),
                List.of(one.retainLimit(), other.retainLimit(), small.retainLimit()));
        other.hold(20_000);
        assertEquals(
                List.of(12_500L, 12_500L, 600L),
                List.of(one.retainLimit(), other.retainLimit(), small.retainLimit()));
    }
}
