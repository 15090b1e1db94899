package io.quorate.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.engine.HardState;
import io.quorate.core.engine.LogId;
import io.quorate.core.raft.RaftConfig.ReadLease;
import io.quorate.core.raft.RaftMessage.AppendEntriesReply;
import io.quorate.core.raft.RaftMessage.PreVote;
import io.quorate.core.raft.RaftMessage.RequestVote;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** Thesis 6.4.1, at one server: reads that rest on promises, and how the promises are kept. */
class LeaderLeaseTest {

    private static final RaftConfig LEASES = RaftConfig.defaults().with(ReadLease.ON);
    private static final long TIMEOUT_NANOS = LEASES.electionTimeoutNanos();

    private static final List<String> REFUSED_VOTE =
            List.of("send n3 RequestVoteReply term=2 denied");
    private static final List<String> GRANTED_VOTE =
            List.of(
                    "note term 3 has no leader",
                    "persist #1 promise=3/n3 quiet=300000000",
                    "once #1 send n3 RequestVoteReply term=3 granted");

    /** n1 leads in term 2; its first entry is committed, and nobody has promised anything. */
    private static RaftFixture leader() {
        var n1 = RaftFixture.with(LEASES, 1).elected();
        n1.receives(2, respond(1, 0));
        n1.receives(3, respond(1, 0));
        n1.applied(1);
        return n1;
    }

    private static AppendEntriesReply respond(long round, long promiseNanos) {
        return AppendEntriesReply.success(2, 1, round).promising(promiseNanos);
    }

    private static AppendEntriesReply promise(long round) {
        return respond(round, TIMEOUT_NANOS);
    }

    private static List<String> round(int number) {
        return List.of(
                "send n2 AppendEntries term=2 prev=2/1 commit=1 round=" + number + " heldByAll=1",
                "send n3 AppendEntries term=2 prev=2/1 commit=1 round=" + number + " heldByAll=1");
    }

    /** n1 follows n2, which leads in term 2, and has responded to it just now. */
    private static RaftFixture follower() {
        var n1 = RaftFixture.with(LEASES, 2, 2);
        n1.passes(300); // until no promise from before its start binds it
        assertEquals(
                List.of(
                        "note term 2 is led by n2",
                        "send n2 AppendEntriesReply term=2 match=1 promises=300000000"),
                n1.receives(2, RaftFixture.append(2, 2, 1, 0)));
        return n1;
    }

    private static RequestVote vote() {
        return new RequestVote(3, new LogId(2, 1));
    }

    /** "the leader would use the normal heartbeat mechanism to maintain a lease". */
    @Test
    void aReadIsServedAtOnceWhileAQuorumHasPromised() {
        var n1 = leader();
        n1.receives(2, promise(1));
        assertEquals(List.of("serve read 1 at 1"), n1.reads(1));
    }

    /** Two voters of three: the leader itself alone is none. */
    @Test
    void aFollowerThatPromisesNothingDoesNotCount() {
        assertEquals(round(2), leader().reads(1));
    }

    /** "start + electionTimeout / clockDriftBound": from when the round began, not its response. */
    @Test
    void aPromiseCountsFromWhenTheRoundBeganAndNineTenthsOfIt() {
        var n1 = leader();
        n1.passes(200);
        assertEquals(round(2), n1.receives(2, promise(1)));
        n1.passes(40);
        assertEquals(List.of("serve read 1 at 1"), n1.reads(1));
        n1.passes(31);
        assertEquals("serve read 2 at 1", n1.reads(2).getFirst());
        n1.passes(1);
        assertEquals(round(4), n1.reads(3));
    }

    /**
     * The leader counts on no more than its own timeout: a follower's clock or setting may differ.
     */
    @Test
    void aLongerPromiseThanTheLeadersOwnTimeoutIsWorthNoMore() {
        var n1 = leader();
        n1.receives(2, respond(1, 100 * TIMEOUT_NANOS));
        n1.passes(271);
        assertEquals("serve read 1 at 1", n1.reads(1).getFirst());
        n1.passes(1);
        assertEquals(round(3), n1.reads(2));
    }

    /**
     * A repeated or late response takes back nothing that a later one promised, and adds nothing.
     */
    @Test
    void aResponseToAnEarlierRoundChangesNoLease() {
        var n1 = leader();
        n1.passes(100);
        assertEquals(round(2), n1.run());
        n1.passes(10);
        n1.receives(2, promise(2));
        n1.receives(2, promise(1));
        n1.passes(261);
        assertEquals("serve read 1 at 1", n1.reads(1).getFirst());
        n1.passes(1);
        assertEquals(round(4), n1.reads(2));
    }

    /** Section 8: under a lease too a leader must know first what is committed. */
    @Test
    void aLeaseServesNothingBeforeTheTermsFirstCommit() {
        var n1 = RaftFixture.with(LEASES, 1).elected();
        n1.receives(2, AppendEntriesReply.success(2, 0, 1).promising(TIMEOUT_NANOS));
        assertEquals(List.of(), n1.reads(1));
    }

    /** Thesis 3.10: the transferee may be elected at any time from when it was told. */
    @Test
    void noLeaseReadIsServedDuringATransfer() {
        var n1 = leader();
        n1.receives(2, promise(1));
        n1.receives(3, promise(1));
        assertEquals(
                List.of("note term 2 is handed over to n2", "send n2 TimeoutNow term=2"),
                n1.transfers(2));
        assertEquals(round(2), n1.reads(1));
    }

    /** "even if the transfer failed": the transferee may have been told, and campaign late. */
    @Test
    void aTermHasNoLeaseAfterTimeoutNowWasSent() {
        var n1 = leader();
        n1.transfers(2);
        n1.ticks(200);
        n1.receives(3, promise(2));
        assertEquals("refuse 78 NotHandedOver (n1 leads)", n1.ticks(100).get(1));
        n1.receives(3, promise(3));
        assertEquals(round(4), n1.reads(1));
        assertEquals(List.of("serve read 1 at 1"), n1.receives(3, promise(4)));
    }

    /** "followers ... would not vote for another leader" while the promise lasts. */
    @Test
    void aVoterElectsNobodyForAsLongAsItPromised() {
        var n1 = follower();
        n1.passes(299);
        assertEquals(REFUSED_VOTE, n1.receives(3, vote()));
        n1.passes(1);
        assertEquals(GRANTED_VOTE, n1.receives(3, vote()));
    }

    /** Without leases a closed connection frees the voter; what it promised binds it. */
    @Test
    void aVoterKeepsItsPromiseWhenTheLeadersConnectionCloses() {
        var n1 = follower();
        assertEquals(List.of(), n1.closed(2));
        assertEquals(List.of(), n1.ticks(299), "nor does it campaign itself");
        assertEquals(REFUSED_VOTE, n1.receives(3, vote()));
        assertEquals(
                List.of("send n3 PreVoteReply term=2 denied"),
                n1.receives(3, new PreVote(3, new LogId(2, 1))));
        n1.passes(1);
        assertEquals(GRANTED_VOTE, n1.receives(3, vote()));
    }

    /** Pitfall 15: a restarted server does not know what it promised, and waits as if it had. */
    @Test
    void aVoterKeepsAcrossARestartWhatItMayHavePromised() {
        var n1 = RaftFixture.with(LEASES, 2, 2);
        n1.passes(299);
        assertEquals(REFUSED_VOTE, n1.receives(3, vote()));
        n1.passes(1);
        assertEquals(
                List.of(
                        "persist #1 promise=3/n3 quiet=300000000",
                        "once #1 send n3 RequestVoteReply term=3 granted"),
                n1.receives(3, vote()));
    }

    /** What it promised binds it whatever its settings are now. */
    @Test
    void aVoterThatRestartsWithoutLeasesKeepsWhatItMayHavePromised() {
        var promised = new HardState(2, Optional.empty(), TIMEOUT_NANOS);
        var n1 = RaftFixture.started(LEASES.with(ReadLease.OFF), promised, 2);
        n1.receives(2, RaftFixture.append(2, 2, 1, 0));
        assertEquals(List.of(), n1.closed(2));
        n1.passes(299);
        assertEquals(REFUSED_VOTE, n1.receives(3, vote()));
        n1.passes(1);
        n1.closed(2);
        assertEquals(
                "persist #1 promise=3/n3", n1.receives(3, vote()).get(1), "and forgets it then");
    }

    @Test
    void aVoterThatRestartsWithAShorterTimeoutKeepsWhatItMayHavePromised() {
        var promised = new HardState(2, Optional.empty(), TIMEOUT_NANOS);
        var n1 = RaftFixture.started(LEASES.withTimes(20_000_000, 5_000_000), promised, 2);
        assertEquals(List.of(), n1.ticks(299), "nor does it campaign itself");
        assertEquals(REFUSED_VOTE, n1.receives(3, vote()));
        assertEquals("note campaign for term 3: no leader was heard of", n1.ticks(1).getFirst());
    }

    @Test
    void aLongerPromiseIsDurableBeforeItIsGiven() {
        var n1 =
                RaftFixture.started(
                        LEASES, new HardState(2, Optional.empty(), TIMEOUT_NANOS / 2), 2);
        assertEquals(
                List.of(
                        "note term 2 is led by n2",
                        "once #1 send n2 AppendEntriesReply term=2 match=1 promises=300000000"),
                n1.receives(2, RaftFixture.append(2, 2, 1, 0)));
        n1.persisted();
        assertEquals(
                List.of("send n2 AppendEntriesReply term=2 match=1 promises=300000000"),
                n1.receives(2, RaftFixture.append(2, 2, 1, 0)));
    }

    /** Pitfall 84: the leader itself wants it, and has given up its lease before. */
    @Test
    void theTransfereeAloneIsElectedDespiteThePromise() {
        var n1 = follower();
        assertEquals(GRANTED_VOTE, n1.receives(3, new RequestVote(3, new LogId(2, 1), true)));
    }

    /** Pitfall 83: what it promised itself passed while it was paused. */
    @Test
    void aLeaderThatWasPausedBeyondItsLeaseServesNothing() {
        var n1 = leader();
        n1.receives(2, promise(1));
        n1.passes(301);
        assertEquals(
                List.of(
                        "note stepped down in term 2: it was paused",
                        "note FOLLOWER in term 2",
                        "note term 2 has no leader",
                        "abandoned",
                        "refuse read 1 NotLeader"),
                n1.reads(1));
    }

    private static boolean readsAtOnce(RaftFixture n1, int ticket) {
        return n1.reads(ticket).contains("serve read " + ticket + " at 1");
    }

    @Test
    void aRoundThatHasNotBegunPromisesNothing() {
        var n1 = leader();
        n1.receives(2, promise(1 + 64));
        assertFalse(readsAtOnce(n1, 1));
    }

    /** The leader remembers the beginnings of 64 rounds. */
    @Test
    void aRoundWhoseBeginningIsForgottenPromisesNothing() {
        for (long late : List.of(0L, 1L)) {
            var n1 = leader();
            for (int read = 1; read < 64 + late; read++) {
                n1.reads(read);
                n1.receives(2, respond(read + 1L, 0));
            }
            n1.receives(2, promise(late));
            assertFalse(readsAtOnce(n1, 100));
        }
    }

    @Test
    void aLeaderWithoutLeasesCountsOnNoPromise() {
        var n1 = RaftFixture.with(RaftConfig.defaults(), 1).elected();
        n1.receives(2, respond(0, 0));
        n1.applied(1);
        n1.reads(1);
        n1.receives(2, promise(1));
        assertFalse(readsAtOnce(n1, 2));
    }
}
