package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.accept;
import static io.quorate.core.paxos.PaxosFixture.value;
import static io.quorate.core.paxos.PaxosFixture.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.OpenSlots;
import io.quorate.core.paxos.message.PaxosMessage.Values;
import io.quorate.core.paxos.message.PaxosMessage.Want;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.synod.NoOpFiller;

import org.junit.jupiter.api.Test;

import java.util.List;

/** How a node learns what is chosen, and what it applies. */
class LearnerTest {

    private static final Entry OPENING = Entry.noOp(4, 1);

    private final PaxosFixture n1 = PaxosFixture.among(3);

    @Test
    void aSlotThatIsChosenInTwoBallotsIsAppliedOnce() {
        n1.receives(2, accept(4, 2, OPENING, value(4, 2)));
        n1.receives(3, accept(5, 2, OPENING, value(4, 2)));
        assertEquals(List.of(OPENING, value(4, 2)), n1.applied);
    }

    @Test
    void aCommitNoticeThatOvertakesAValueWaitsAtTheGap() {
        n1.receives(2, accept(4, 2, value(4, 2)));
        assertEquals(List.of(), n1.applied);
        assertEquals(List.of(new Want(new SlotRange(1, 1))), n1.sentTo(2, Want.class));
        n1.receives(2, accept(4, 0, OPENING));
        assertEquals(List.of(OPENING, value(4, 2)), n1.applied);
    }

    @Test
    void aValueOfAnEarlierBallotIsNotTakenForTheChosenOne() {
        n1.receives(3, accept(2, 0, Entry.noOp(2, 1)));
        n1.receives(2, accept(4, 1));
        assertEquals(List.of(), n1.applied);
        n1.receives(2, new Values(1, List.of(OPENING)));
        assertEquals(List.of(OPENING), n1.applied);
    }

    @Test
    void aValueThatItsSourceHasOnlyAcceptedIsNotLearned() {
        n1.receives(2, new Values(0, List.of(OPENING)));
        assertEquals(0, n1.learned());
    }

    @Test
    void commandsAfterALostOneDoNothing() {
        n1.receives(3, accept(5, 4, OPENING, NoOpFiller.at(2), value(4, 3), value(4, 4)));
        assertEquals(
                List.of(OPENING, NoOpFiller.at(2), NoOpFiller.at(3), NoOpFiller.at(4)), n1.applied);
    }

    @Test
    void aStragglersOldCommandAboveNewerOnesDoesNothing() {
        n1.receives(3, accept(5, 3, OPENING, value(4, 2), value(2, 3)));
        assertEquals(List.of(OPENING, value(4, 2), NoOpFiller.at(3)), n1.applied);
    }

    @Test
    void aMembershipCountsOnceItIsChosenAndARestartKnowsIt() {
        n1.receives(2, accept(4, 1, OPENING, voters(5).entry(4, 2)));
        n1.restart();
        assertEquals(voters(3), n1.status().members());
        n1.receives(2, accept(4, 2));
        n1.restart();
        assertEquals(voters(5), n1.status().members());
    }

    @Test
    void oneRequestClosesAllGaps() {
        n1.receives(2, accept(4, 0, value(4, 2)));
        n1.receives(2, accept(4, 4, value(4, 4)));
        assertEquals(List.of(new Want(new SlotRange(1, 3))), n1.sentTo(2, Want.class));
    }

    @Test
    void theStatusCountsOpenSlotsAndTheGapsBelowThem() {
        n1.receives(2, accept(4, 1, OPENING));
        assertEquals(OpenSlots.NONE, n1.status().openSlots());
        n1.receives(2, accept(4, 1, value(4, 3)));
        n1.receives(2, accept(4, 1, value(4, 6)));
        assertEquals(new OpenSlots(2, 3), n1.status().openSlots());
        n1.receives(2, accept(4, 3, value(4, 2)));
        assertEquals(new OpenSlots(1, 2), n1.status().openSlots());
    }
}
