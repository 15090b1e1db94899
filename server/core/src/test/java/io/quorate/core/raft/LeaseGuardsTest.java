package io.quorate.core.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Promises on which a leader serves no read. */
class LeaseGuardsTest {

    private static final RaftConfig LEASES = RaftConfig.defaults().with(RaftConfig.ReadLease.ON);
    private static final long TIMEOUT_NANOS = LEASES.electionTimeoutNanos();

    /** Elects n1 in term 2. n2 then has its first entry, and has promised something. */
    private static RaftFixture promised(RaftFixture n1, long round, long promiseNanos) {
        n1.elected();
        n1.receives(2, RaftMessage.AppendEntriesReply.success(2, 1, round).promising(promiseNanos));
        n1.applied(1);
        return n1;
    }

    private static boolean readsAtOnce(RaftFixture n1) {
        return n1.reads(1).contains("serve read 1 at 1");
    }

    @Test
    void aLeaderStopsUsingItsLeaseBeforeItsTransfereeHasCaughtUp() {
        RaftFixture n1 = promised(RaftFixture.with(LEASES, 1), 1, TIMEOUT_NANOS);
        n1.transfers(3);
        assertFalse(readsAtOnce(n1));
    }

    @Test
    void theFirstRoundGivesALeaseOnAClockBelowZero() {
        assertTrue(readsAtOnce(promised(RaftFixture.belowZero(LEASES, 1), 1, TIMEOUT_NANOS)));
    }

    @Test
    void aResponseToNoRoundGivesNoLeaseOnAClockBelowZero() {
        assertFalse(readsAtOnce(promised(RaftFixture.belowZero(LEASES, 1), 0, TIMEOUT_NANOS)));
    }
}
