package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.accept;
import static io.quorate.core.paxos.PaxosFixture.accepted;
import static io.quorate.core.paxos.PaxosFixture.n;
import static io.quorate.core.paxos.PaxosFixture.promise;
import static io.quorate.core.paxos.PaxosFixture.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Input;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.message.PaxosMessage.Prepare;
import io.quorate.core.raft.RaftConfig;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** The lease of n1, which leads three voters, and the promises of an acceptor. */
class LeaderLeaseTest {

    private static final RaftConfig LEASES = RaftConfig.defaults().with(RaftConfig.ReadLease.ON);
    private static final long LEASE_NANOS = LEASES.electionTimeoutNanos();

    private final PaxosFixture n1 = PaxosFixture.of(LEASES, voters(3));
    private final long round = n1.campaigns();
    private long reads;

    LeaderLeaseTest() {
        n1.receives(2, promise(round));
        n1.receives(2, accepted(round, 1, 1));
    }

    private long readRound() {
        return n1.sentTo(2, Accept.class).getLast().readRound();
    }

    private void echo(long readRound, long leaseNanos) {
        n1.receives(2, new Accepted(round, List.of(), 1, 1, readRound, leaseNanos));
    }

    private boolean readsAtOnce() {
        n1.effects.clear();
        n1.takes(new Input.Read(++reads));
        return !n1.effectsOf(Effect.ServeRead.class).isEmpty();
    }

    @Test
    void aLeaseCountsFromItsRoundLessTheDriftAndNoLongerThanTheLeadersOwn() {
        long first = readRound();
        n1.pass(200);
        echo(first, 100 * LEASE_NANOS);
        n1.pass(71);
        assertTrue(readsAtOnce());
        n1.pass(1);
        assertFalse(readsAtOnce());
    }

    @Test
    void aResponseToAnOlderRoundShortensNoLease() {
        long first = readRound();
        n1.pass(200);
        echo(readRound(), LEASE_NANOS);
        echo(first, LEASE_NANOS);
        n1.pass(100);
        assertTrue(readsAtOnce());
    }

    @Test
    void aRoundThatHasNotBegunGrantsNothing() {
        echo(readRound() + 64, LEASE_NANOS);
        assertFalse(readsAtOnce());
    }

    @Test
    void aRoundWhoseBeginningIsForgottenGrantsNothing() {
        long first = readRound();
        while (readRound() < first + 64) {
            assertFalse(readsAtOnce());
            echo(readRound(), 0);
        }
        echo(first, LEASE_NANOS);
        assertFalse(readsAtOnce());
    }

    @Test
    void aRoundBeginsOnlyOnceInAHeartbeat() {
        long first = readRound();
        n1.takes(new Input.Tick());
        assertEquals(first, readRound());
    }

    @Test
    void aLeaderThatHasNamedItsSuccessorHasNoLease() {
        echo(readRound(), LEASE_NANOS);
        assertTrue(readsAtOnce());
        n1.takes(new Input.TransferLeadership(9, Optional.of(n(2))));
        echo(readRound(), LEASE_NANOS);
        assertFalse(readsAtOnce());
    }

    @Test
    void aLeaderIsNotKeptWaitingByItsOwnLease() {
        var acceptor = PaxosFixture.of(LEASES, voters(3));
        acceptor.receives(2, accept(4, 0));
        acceptor.receives(2, accept(4, 0));
        assertEquals(List.of(promise(7)), acceptor.receives(2, new Prepare(7, 1, 0)));
    }

    @Test
    void theLeaseOfAFormerLeaderBindsAgainstItsSuccessorToo() {
        var acceptor = PaxosFixture.of(LEASES, voters(3));
        acceptor.receives(2, accept(4, 0));
        acceptor.receives(3, accept(5, 0));
        assertEquals(List.of(), acceptor.receives(3, new Prepare(8, 1, 0)));
    }
}
