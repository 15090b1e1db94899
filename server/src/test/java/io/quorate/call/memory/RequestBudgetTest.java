package io.quorate.call.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class RequestBudgetTest {

    private final RequestBudget all = new RequestBudget(3_200);
    private final RequestBudget loud = all.newShare();
    private final RequestBudget quiet = all.newShare();

    @Test
    void aGroupKeepsALittleRoomWhenAnotherHasUsedTheBudgetUp() {
        assertTrue(loud.acquire(3_200));
        assertFalse(loud.tryAcquireWhole(2_000));
        assertFalse(loud.acquire(10));
        assertTrue(quiet.acquire(100));
        assertFalse(quiet.acquire(1));
        quiet.release(101);
        assertTrue(quiet.tryAcquireWhole(100));
        assertEquals(3_310, all.held());
    }

    @Test
    void theGuaranteesTogetherEndAtHalfOfTheBudget() {
        assertTrue(loud.acquire(3_200));
        for (int i = 0; i < 16; i++) assertTrue(all.newShare().acquire(100));
        assertFalse(quiet.acquire(100));
    }
}
