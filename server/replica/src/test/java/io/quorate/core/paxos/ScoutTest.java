package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.accept;
import static io.quorate.core.paxos.PaxosFixture.accepted;
import static io.quorate.core.paxos.PaxosFixture.promise;
import static io.quorate.core.paxos.PaxosFixture.run;
import static io.quorate.core.paxos.PaxosFixture.value;
import static io.quorate.core.paxos.PaxosFixture.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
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

/** Phase 1 of n1, whose peers the test plays. */
class ScoutTest {

    private final PaxosFixture n1 = PaxosFixture.among(5);

    @Test
    void theHighestVoteWinsOverTheMostFrequentAndKeepsItsOrigin() {
        n1.receives(2, accept(3, 0, value(3, 2)));
        long round = n1.campaigns();
        n1.receives(2, promise(round, run(2, 2, 3, 3)));
        assertEquals(
                List.of(new Want(new SlotRange(2, 2))),
                n1.receives(3, promise(round, run(2, 2, 7, 2))));
        n1.receives(3, new Values(0, List.of(value(2, 2))));
        assertEquals(List.of(NoOpFiller.at(1), value(2, 2), Entry.noOp(round, 3)), n1.proposed());
    }

    @Test
    void nothingIsProposedBeforeAQuorumHasPromised() {
        long round = n1.campaigns();
        n1.receives(2, promise(round));
        n1.receives(2, promise(round));
        assertEquals(List.of(), n1.proposed());
    }

    @Test
    void aPromiseAfterPhase1ChangesNothing() {
        long round = n1.campaigns();
        n1.receives(2, promise(round));
        n1.receives(3, promise(round));
        assertEquals(List.of(), n1.receives(4, promise(round, run(1, 9, 7, 7))));
        assertEquals(List.of(Entry.noOp(round, 1)), n1.proposed());
    }

    @Test
    void aRestartTakesANewBallotForWhichOldPromisesDoNotCount() {
        long old = n1.campaigns();
        n1.restart();
        assertTrue(n1.campaigns() > old);
        n1.receives(2, promise(old));
        n1.receives(3, promise(old));
        assertFalse(n1.leads());
    }

    @Test
    void aPromiseCountsOnlyWithAllItsChunks() {
        long round = n1.campaigns();
        var lastPiece = new Promise(round, 2, 0, List.of(run(2, 2, 7, NoOpFiller.ORIGIN)), false);
        n1.receives(2, promise(round));
        n1.receives(3, lastPiece);
        assertEquals(
                List.of(new Prepare(round, 2, 0)),
                n1.receives(
                        3,
                        new Promise(round, 1, 0, List.of(run(1, 1, 6, NoOpFiller.ORIGIN)), true)));
        n1.receives(3, lastPiece);
        assertEquals(
                List.of(NoOpFiller.at(1), NoOpFiller.at(2), Entry.noOp(round, 3)), n1.proposed());
    }

    @Test
    void chosenSlotsAreNotFilledAndMayComeAsASnapshot() {
        long round = n1.campaigns();
        n1.receives(2, promise(round, run(5, 5, 7, 7)));
        assertEquals(
                List.of(new Want(new SlotRange(1, 100))),
                n1.receives(3, new Promise(round, 1, 100, List.of(), false)));
        n1.installs(new LogId(7, 100));
        assertEquals(List.of(Entry.noOp(round, 101)), n1.proposed());
    }

    @Test
    void ifTheOnlyHolderOfAValueDiesAnotherQuorumDecides() {
        long first = n1.campaigns();
        n1.receives(2, promise(first));
        n1.receives(3, promise(first, run(1, 1, 7, 7)));
        long second = n1.campaigns();
        n1.receives(2, promise(second));
        n1.receives(4, promise(second));
        assertEquals(List.of(Entry.noOp(second, 1)), n1.proposed());
    }

    @Test
    void aMembershipThatPhase1FindsEndsTheBallot() {
        Entry sign = voters(3).entry(7, 1);
        n1.receives(2, accept(7, 0, sign, value(7, 2)));
        long round = n1.campaigns();
        n1.receives(4, promise(round));
        n1.receives(5, promise(round));
        n1.receives(4, accepted(round, 1, 1));
        n1.receives(5, accepted(round, 1, 1));
        assertEquals(0, n1.learned(), "the new voters have to accept it too");
        n1.receives(2, accepted(round, 1, 1));
        assertEquals(List.of(sign), n1.proposed());
        long next = n1.campaigns();
        n1.receives(3, new Promise(next, 2, 0, List.of(), false));
        assertEquals(List.of(value(7, 2), Entry.noOp(next, 3)), n1.proposed());
    }

    @Test
    void aWriteQuorumOfTwoAmongFiveTakesFourPromises() {
        var node =
                PaxosFixture.of(
                        RaftConfig.defaults(),
                        new Members(
                                Members.Phase.SETTLED, voters(5).members(), List.of(), 2, 0, 0));
        long round = node.campaigns();
        node.receives(2, promise(round));
        node.receives(3, promise(round));
        assertFalse(node.leads());
        node.receives(4, promise(round));
        node.receives(5, accepted(round, 1, 1));
        assertEquals(1, node.learned());
    }

    @Test
    void aRefusedProposerWaitsLongerEachTime() {
        long round = n1.campaigns();
        n1.receives(2, new Refused(round, round + 1));
        for (int least : List.of(75, 150, 300, 300)) {
            int waited = n1.awaitPoll();
            assertTrue(waited >= least && waited <= 2 * least, waited + " ms");
        }
    }

    @Test
    void aSnapshotEndsPhase1EvenIfTheMembersAreTheSameAgain() {
        long round = n1.campaigns();
        n1.receives(2, promise(round));
        n1.receives(3, promise(round, run(1, 1, 7, 7)));
        n1.takes(new Input.SnapshotInstalled(new LogId(round + 1, 100), voters(5)));
        assertEquals(List.of(), n1.proposed());
    }
}
