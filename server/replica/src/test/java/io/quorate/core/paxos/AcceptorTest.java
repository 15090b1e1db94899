package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.accept;
import static io.quorate.core.paxos.PaxosFixture.accepted;
import static io.quorate.core.paxos.PaxosFixture.n;
import static io.quorate.core.paxos.PaxosFixture.promise;
import static io.quorate.core.paxos.PaxosFixture.run;
import static io.quorate.core.paxos.PaxosFixture.value;
import static io.quorate.core.paxos.PaxosFixture.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Prepare;
import io.quorate.core.paxos.message.PaxosMessage.Promise;
import io.quorate.core.paxos.message.PaxosMessage.Refused;
import io.quorate.core.paxos.message.PaxosMessage.Values;
import io.quorate.core.paxos.message.PaxosMessage.Want;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.synod.NoOpFiller;
import io.quorate.core.raft.RaftConfig;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** What one acceptor promises and accepts, and what it still knows after a crash. */
class AcceptorTest {

    private final PaxosFixture n1 = PaxosFixture.among(3);

    @Test
    void aPromiseWaitsForTheDisk() {
        n1.isDiskStuck = true;
        assertEquals(List.of(), n1.receives(2, new Prepare(4, 1, 0)));
        n1.isDiskStuck = false;
        assertEquals(List.of(promise(4)), n1.takes(new Input.Tick()));
    }

    @Test
    void anAcceptanceWaitsForTheDisk() {
        n1.receives(2, new Prepare(4, 1, 0));
        n1.isDiskStuck = true;
        assertEquals(List.of(), n1.receives(2, accept(4, 0, value(4, 1))));
    }

    @Test
    void anAcceptInThePromisedBallotIsTaken() {
        n1.receives(2, new Prepare(4, 1, 0));
        assertEquals(List.of(accepted(4, 1, 1)), n1.receives(2, accept(4, 0, value(4, 1))));
    }

    @Test
    void anAcceptWithoutAPrepareIsTakenAndPromisesItsBallot() {
        assertEquals(List.of(accepted(7, 5, 5)), n1.receives(2, accept(7, 0, value(7, 5))));
        n1.restart();
        assertEquals(List.of(new Refused(5, 7)), n1.receives(3, accept(5, 0, value(5, 5))));
    }

    @Test
    void aRoundIsPromisedAgainOnlyToTheSameProposer() {
        n1.receives(2, new Prepare(4, 1, 0));
        n1.restart();
        assertEquals(List.of(promise(4)), n1.receives(2, new Prepare(4, 1, 0)));
        assertEquals(List.of(new Refused(4, 4)), n1.receives(3, new Prepare(4, 1, 0)));
    }

    @Test
    void aRestartKeepsBothRoundsOfEveryVote() {
        n1.receives(2, accept(4, 0, value(4, 1), value(4, 2), value(4, 3)));
        n1.receives(3, accept(5, 0, value(4, 2), value(4, 3), value(2, 4)));
        n1.receives(2, accept(7, 0, value(7, 3)));
        n1.restart();
        assertEquals(
                List.of(
                        promise(
                                8,
                                run(1, 1, 4, 4),
                                run(2, 2, 5, 4),
                                run(3, 3, 7, 7),
                                run(4, 4, 5, 2))),
                n1.receives(3, new Prepare(8, 1, 0)));
    }

    @Test
    void aHeldValueIsNotWrittenAgainWhenItIsAcceptedOrLearned() {
        n1.receives(2, accept(4, 0, value(4, 1)));
        n1.receives(3, accept(5, 0));
        n1.effects.clear();
        n1.receives(3, accept(5, 0, value(4, 1)));
        n1.receives(2, new Values(1, List.of(value(4, 1))));
        assertEquals(
                List.of(List.of(new JournalRecord.Reaccepted(1, 1, 5))),
                n1.effectsOf(Effect.Persist.class).stream().map(Effect.Persist::records).toList());
    }

    @Test
    void slotsUnderASnapshotAreReportedChosenAndThoseAboveItStay() {
        n1.receives(2, accept(4, 0, value(4, 100), value(4, 101)));
        n1.installs(new LogId(4, 100));
        assertEquals(
                List.of(new Promise(7, 90, 100, List.of(run(101, 101, 4, 4)), false)),
                n1.receives(2, new Prepare(7, 90, 0)));
    }

    @Test
    void aPowerCutRightAfterAnInstallKeepsLaterVotesAndServesNoEarlierOnes() {
        n1.receives(2, accept(4, 0, value(4, 100), value(4, 101)));
        n1.isDiskStuck = true;
        n1.installs(new LogId(5, 100));
        n1.restart();
        assertEquals(
                List.of(new Promise(7, 1, 100, List.of(run(101, 101, 4, 4)), false)),
                n1.receives(2, new Prepare(7, 1, 0)));
        assertEquals(List.of(), n1.receives(3, new Want(new SlotRange(100, 100))));
        assertEquals(
                List.of(new Effect.SendSnapshot(n(3))), n1.effectsOf(Effect.SendSnapshot.class));
    }

    @Test
    void olderVotesFromALeadersOpeningOnAreDropped() {
        n1.receives(2, accept(4, 0, value(4, 1), value(4, 2), value(4, 3)));
        n1.receives(3, new Accept(5, List.of(), 0, 2, 0, 0));
        n1.restart();
        assertEquals(List.of(promise(8, run(1, 1, 4, 4))), n1.receives(3, new Prepare(8, 1, 0)));
    }

    @Test
    void aRepairingAcceptorPromisesNothingWhileASlotBelowTheOpeningIsMissing() {
        n1.restartWith(Optional.of(new JournalHole(4)));
        assertEquals(List.of(new Refused(4, 4)), n1.receives(2, accept(4, 0)));
        n1.receives(2, new Accept(7, List.of(Entry.noOp(7, 2)), 2, 2, 0, 0));
        assertEquals(List.of(), n1.receives(2, new Prepare(10, 1, 0)));
        n1.receives(2, new Values(2, List.of(value(4, 1))));
        assertEquals(
                List.of(new Promise(10, 1, 2, List.of(), false)),
                n1.receives(2, new Prepare(10, 1, 0)));
    }

    @Test
    void aLeaseIsKeptOverARestart() {
        var node = PaxosFixture.of(RaftConfig.defaults().with(RaftConfig.ReadLease.ON), voters(3));
        node.receives(2, accept(4, 0));
        node.restart();
        node.pass(299);
        assertEquals(List.of(), node.receives(3, new Prepare(5, 1, 0)));
        node.pass(1);
        assertEquals(List.of(promise(5)), node.receives(3, new Prepare(5, 1, 0)));
    }

    @Test
    void onlyTheTransfereeOfTheLiveLeaderGetsAPromise() {
        n1.receives(2, accept(7, 0));
        assertEquals(List.of(), n1.receives(3, new Prepare(8, 1, 0)));
        assertEquals(List.of(), n1.receives(3, new Prepare(8, 1, 6)));
        assertEquals(List.of(promise(8)), n1.receives(3, new Prepare(8, 1, 7)));
    }

    @Test
    void impossibleMessagesAreReportedAndChangeNothing() {
        PeerMessage ofAnotherEngine = () -> 0;
        for (PeerMessage bad :
                List.of(
                        ofAnotherEngine,
                        new Prepare(Long.MAX_VALUE, 1, 0),
                        new Prepare(NoOpFiller.ORIGIN, 1, 0),
                        accept(4, -1),
                        accept(4, 0, value(5, 1)),
                        accept(4, 0, value(4, 1), value(4, 3)),
                        accept(4, 0, value(4, Long.MAX_VALUE)),
                        promise(4, run(1, 1L << 40, 2, 2)),
                        new Want(new SlotRange(2, 1)),
                        new Values(1, List.of(value(4, 0))))) {
            n1.effects.clear();
            n1.receives(2, bad);
            assertEquals(1, n1.effects.size(), bad::toString);
            assertInstanceOf(
                    Event.MalformedMessage.class,
                    n1.effectsOf(Effect.Note.class).getFirst().event());
        }
    }
}
