package io.quorate.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;

class ShareTest {
    private final Share one = Share.of(25_600);
    private final Share other = one.another();

    @Test
    void aGroupHasRoomForWhatTheOthersLeaveAndAlwaysForALittle() {
        one.hold(20_000);
        assertEquals(25_600, one.room());
        assertEquals(5_600, other.room());
        one.hold(30_000);
        assertEquals(100, other.room());
        one.hold(0);
        assertEquals(25_600, other.room());
    }

    @Test
    void theLargestCachesShrinkToOneLevelAndSmallOnesStay() {
        Share small = one.another();
        one.hold(25_000);
        small.hold(600);
        assertEquals(25_000, one.mayKeep());
        other.hold(10_000);
        assertEquals(
                List.of(15_000L, 10_000L, 600L),
                List.of(one.mayKeep(), other.mayKeep(), small.mayKeep()));
        other.hold(20_000);
        assertEquals(
                List.of(12_500L, 12_500L, 600L),
                List.of(one.mayKeep(), other.mayKeep(), small.mayKeep()));
    }
}
