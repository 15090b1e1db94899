package io.quorate.client.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The clock by which a lock's holder knows whether it still holds the lock. */
class SuspendAwareClockTest {

    private static final long SECOND = 1_000_000_000;

    private long running = -5 * SECOND;
    private long passing = 100 * SECOND;
    private final SuspendAwareClock time = new SuspendAwareClock(() -> running, () -> passing);

    private void runs(long nanos) {
        running += nanos;
        passing += nanos;
    }

    @Test
    void goesOnWhileTheMachineIsSuspended() {
        long before = time.nanos();
        runs(SECOND);
        assertEquals(SECOND, time.nanos() - before);
        passing += 60 * SECOND;
        assertEquals(61 * SECOND, time.nanos() - before);
        runs(SECOND);
        assertEquals(62 * SECOND, time.nanos() - before);
    }

    @Test
    void isAsExactAsTheClockThatMayStandStill() {
        time.nanos();
        long before = time.nanos();
        running += 7;
        assertEquals(7, time.nanos() - before);
    }

    @Test
    void goesOnWhenTheTimeOfDayIsSetBack() {
        long before = time.nanos();
        passing -= 3_600 * SECOND;
        running += SECOND;
        assertEquals(SECOND, time.nanos() - before);
    }

    @Test
    void thisProcessHasOne() {
        long before = SuspendAwareClock.TIME.nanos();
        long began = System.nanoTime();
        while (System.nanoTime() - began < 1_000_000) Thread.onSpinWait();
        assertTrue(SuspendAwareClock.TIME.nanos() - before >= 1_000_000);
    }
}
