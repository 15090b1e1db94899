package io.quorate.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class CacheLeaseTest {

    private final CacheLease lease = new CacheLease(1_000_000_000, at(0), 10);

    private static CacheLease.Moment at(long millis) {
        return new CacheLease.Moment(millis * 1_000_000, millis);
    }

    private void assertEndsAt(long millis) {
        assertTrue(lease.isValid(at(millis - 1)));
        assertFalse(lease.isValid(at(millis)));
    }

    @Test
    void progressMarksRenewNothing() {
        lease.reach(20);
        assertEndsAt(1_000);
    }

    @Test
    void aRenewalCountsFromWhenItWasSentOnceTheCopyHasItsRevision() {
        lease.renew(at(300), 10);
        lease.renew(at(600), 12);
        lease.reach(11);
        assertEndsAt(1_300);
        assertEquals(400_000_000, lease.lagNanos(at(1_000)));

        lease.reach(12);
        assertEndsAt(1_600);
        assertEquals(0, lease.lagNanos(at(1_000)));
    }

    @Test
    void itEndsWhileTheMachineIsSuspendedAndWhenTheWallClockIsSetBack() {
        assertFalse(lease.isValid(new CacheLease.Moment(1, 1_000)));
        assertFalse(lease.isValid(new CacheLease.Moment(1_000_000_000, -3_600_000)));
    }
}
