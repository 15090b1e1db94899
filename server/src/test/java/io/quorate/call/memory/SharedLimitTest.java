package io.quorate.call.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class SharedLimitTest {

    private final SharedLimit all = new SharedLimit();

    private static int takeAll(SharedLimit share) {
        int taken = 0;
        while (share.acquire(16)) taken++;
        share.release();
        return taken;
    }

    @Test
    void aShareTakesThreeQuartersOfWhatIsLeftAndTheWholeLimitTakesTheRest() {
        assertEquals(12, takeAll(all.newShare()));
        assertEquals(3, takeAll(all.newShare()));
        assertEquals(1, takeAll(all));
        assertEquals(16, all.held());
    }
}
