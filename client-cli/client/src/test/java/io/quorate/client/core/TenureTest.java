package io.quorate.client.core;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class TenureTest {

    private static final Tenure TENURE = new Tenure(7, 600);

    @Test
    void survivesOneFailedRenewal() {
        long secondTime = TENURE.pauseNanos() + TENURE.patienceNanos() + TENURE.againNanos();
        long timeout = TENURE.ttlNanos() - secondTime;
        assertTrue(timeout > TENURE.patienceNanos() / 2, "only so much time is left: " + timeout);
    }

    @Test
    void isOverWhenTheClusterDoesNotKnowTheClientAndNotBefore() {
        assertTrue(Tenure.isOver(Reason.CLIENT_UNKNOWN));
        assertFalse(Tenure.isOver(Reason.DEADLINE_PASSED));
        assertFalse(Tenure.isOver(Reason.NO_LEADER));
    }
}
