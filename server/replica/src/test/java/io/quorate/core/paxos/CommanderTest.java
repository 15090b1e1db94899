package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.accepted;
import static io.quorate.core.paxos.PaxosFixture.n;
import static io.quorate.core.paxos.PaxosFixture.promise;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.Bytes;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.Proposal;
import io.quorate.core.engine.Refusal;
import io.quorate.core.paxos.message.PaxosMessage;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.message.PaxosMessage.Refused;
import io.quorate.core.paxos.message.PaxosMessage.Values;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Phase 2 and the reads of n1, which leads five voters. Its opening is slot 1. */
class CommanderTest {

    private final PaxosFixture n1 = PaxosFixture.among(5);
    private final long round = n1.campaigns();

    CommanderTest() {
        bothSay(promise(round));
    }

    private void bothSay(PaxosMessage message) {
        n1.receives(2, message);
        n1.receives(3, message);
    }

    private Accepted echo(long readRound) {
        return new Accepted(round, List.of(), 0, 0, readRound, 0);
    }

    @Test
    void acceptancesOfTwoBallotsDoNotAddUp() {
        n1.receives(2, accepted(round, 1, 1));
        n1.receives(3, accepted(round - 5, 1, 1));
        assertEquals(0, n1.learned());
    }

    /** Gets the opening chosen, and proposes slot 2 in a message of its own. */
    private Entry proposeFirstCommand() {
        bothSay(accepted(round, 1, 1));
        n1.sent.clear();
        n1.offer(1);
        n1.pass(2);
        return n1.proposed().getFirst();
    }

    @Test
    void commandsWaitUntilTheOpeningIsChosen() {
        n1.offer(2);
        n1.pass(2);
        assertEquals(List.of(Entry.noOp(round, 1)), n1.proposed());

        bothSay(accepted(round, 1, 1));
        assertEquals(3, n1.proposed().size());
    }

    @Test
    void eachSlotMayHaveAnotherQuorum() {
        proposeFirstCommand();
        n1.offer(2);
        n1.pass(2);
        bothSay(accepted(round, 3, 4));
        n1.receives(4, accepted(round, 2, 2));
        assertEquals(1, n1.learned());

        n1.receives(5, accepted(round, 2, 2));
        assertEquals(4, n1.learned());
    }

    @Test
    void onlyTheOvertakenValueIsSentAgain() {
        Entry first = proposeFirstCommand();
        n1.offer(2);
        n1.pass(2);

        assertEquals(
                List.of(new Accept(round, List.of(first), 1, 1, 0, 0)),
                n1.receives(2, accepted(round, 3, 4)));
    }

    @Test
    void aStuckSlotFillsTheWindowAndHeartbeatsGoOn() {
        var full = new Proposal(7, Bytes.wrap(new byte[PaxosConfig.VALUE_BYTES_MAX]));
        n1.isDiskStuck = true;
        n1.takes(new Input.Propose(Collections.nCopies(11, full)));
        assertEquals(
                List.of(new Effect.RefuseProposals(List.of(7L), new Refusal.Overloaded())),
                n1.effectsOf(Effect.RefuseProposals.class));
        n1.sent.clear();
        n1.pass(100);
        assertEquals(
                Collections.nCopies(2, new Accept(round, List.of(), 0, 1, 0, 0)),
                n1.sentTo(2, Accept.class));
    }

    @Test
    void aLeaderThatLearnsAnotherValueTellsNobodyThatItsOwnIsChosen() {
        assertEquals(List.of(), n1.receives(2, new Values(1, List.of(Entry.noOp(round + 1, 1)))));
        assertFalse(n1.leads());
    }

    @Test
    void aReadWaitsUntilTheOpeningIsChosen() {
        n1.takes(new Input.Read(1));
        bothSay(echo(1));
        assertEquals(List.of(), n1.effectsOf(Effect.ServeRead.class));
        bothSay(accepted(round, 1, 1));
        bothSay(echo(1));
        assertEquals(List.of(new Effect.ServeRead(1, 1)), n1.effectsOf(Effect.ServeRead.class));
    }

    @Test
    void aReadIsVoidIfAnAcceptorHasPromisedAnother() {
        bothSay(accepted(round, 1, 1));
        n1.takes(new Input.Read(1));
        n1.receives(2, echo(1));
        n1.receives(3, new Refused(round, round + 1));
        n1.receives(4, echo(1));
        assertEquals(List.of(), n1.effectsOf(Effect.ServeRead.class));
        assertEquals(
                List.of(new Effect.RefuseRead(1, new Refusal.NotConfirmed())),
                n1.effectsOf(Effect.RefuseRead.class));
    }

    @Test
    void aMembershipIsProposedAloneBetweenChosenSlots() {
        bothSay(accepted(round, 1, 1));
        n1.offer(1);
        n1.reconfigures(new MembershipChange.WriteQuorum(2));
        n1.offer(1);
        n1.pass(2);
        for (int slot = 2; slot <= 4; slot++) {
            assertEquals(slot, n1.proposed().size());
            bothSay(accepted(round, 1, slot));
        }
    }

    @Test
    void oldVotersStayUntilTheNewOnesWouldRememberTheSwitch() {
        bothSay(accepted(round, 1, 1));
        n1.reconfigures(new MembershipChange.Remove(new TreeSet<>(List.of(n(4), n(5)))));
        bothSay(accepted(round, 1, 2));
        assertEquals(Set.of(n(4), n(5)), n1.status().members().learners());
        assertEquals(2, n1.proposed().size());
        n1.receives(2, new Accepted(round, List.of(), 2, 2, 0, 0));
        assertEquals(List.of(n(4), n(5)), Members.of(n1.proposed().getLast()).removed());
    }

    @Test
    void afterATimeoutAndAResponseOnlyOneMessageIsSentAgain() {
        Entry first = proposeFirstCommand();
        n1.offer(2);
        n1.pass(2);
        n1.sent.clear();
        n1.pass(210);
        assertEquals(List.of(), n1.proposed());

        n1.receives(2, echo(0));
        assertEquals(List.of(first), n1.proposed());
    }

    @Test
    void aValueThatIsLostTwiceIsSentAgainThoughLaterOnesKeepArriving() {
        Entry first = proposeFirstCommand();
        for (int slot = 3; slot <= 7; slot++) {
            n1.offer(1);
            n1.pass(50);
            bothSay(accepted(round, 3, slot));
        }

        assertEquals(
                3,
                n1.sentTo(2, Accept.class).stream()
                        .filter(it -> it.values().contains(first))
                        .count());
    }
}
