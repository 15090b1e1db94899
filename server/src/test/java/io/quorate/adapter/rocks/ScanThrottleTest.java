package io.quorate.adapter.rocks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScanThrottleTest {

    private static final long SECOND = 1_000_000_000;

    private final ScanThrottle throttle = new ScanThrottle(-SECOND);

    @BeforeEach
    void endAPassOfOneSecond() {
        throttle.worked(-SECOND, 0);
    }

    @Test
    void aPauseIsThirtyTimesAsLongAsItsPass() {
        assertFalse(throttle.allowsPass(29 * SECOND));
        assertFalse(throttle.allowsPassForOverwrites(29 * SECOND));
        assertTrue(throttle.allowsPass(30 * SECOND));
        assertTrue(throttle.allowsPassForOverwrites(30 * SECOND));
    }

    @Test
    void aPassThatFreesMuchWaitsOnlyFiveSeconds() {
        assertFalse(throttle.allowsUrgentPass(4 * SECOND));
        assertTrue(throttle.allowsUrgentPass(5 * SECOND));
    }

    @Test
    void aPassThatFreesLittleWaitsTenMinutes() {
        assertFalse(throttle.allowsRarePass(599 * SECOND));
        assertTrue(throttle.allowsRarePass(600 * SECOND));
    }

    @Test
    void aShortPassIsFollowedByFiveSeconds() {
        throttle.passBegins();
        throttle.worked(0, 1);

        assertFalse(throttle.allowsPass(5 * SECOND));
        assertTrue(throttle.allowsPass(5 * SECOND + 1));
    }

    @Test
    void overwritesPutAPassOffUntilTheyHaveStoppedForFiveSeconds() {
        throttle.overwritten(40 * SECOND);

        assertFalse(throttle.allowsPassForOverwrites(44 * SECOND));
        assertTrue(throttle.allowsPassForOverwrites(45 * SECOND));
    }

    @Test
    void overwritesThatGoOnDoNotPutAPassOffForEver() {
        throttle.overwritten(299 * SECOND);

        assertFalse(throttle.allowsPassForOverwrites(299 * SECOND));
        assertTrue(throttle.allowsPassForOverwrites(300 * SECOND));
    }

    @Test
    void overwritesDoNotPutOffAPassWithAnotherReason() {
        throttle.overwritten(40 * SECOND);

        assertTrue(throttle.allowsPass(40 * SECOND));
    }
}
