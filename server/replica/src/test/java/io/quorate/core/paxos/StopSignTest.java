package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.n;
import static io.quorate.core.paxos.PaxosFixture.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Refusal.InvalidChange;
import io.quorate.core.engine.Refusal.InvalidChange.Problem;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Poll;
import io.quorate.core.paxos.message.PaxosMessage.PollReply;
import io.quorate.core.paxos.message.PaxosMessage.TakeOver;
import io.quorate.core.paxos.message.PaxosMessage.Values;
import io.quorate.core.paxos.message.PaxosMessage.Want;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.raft.RaftConfig;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Whole groups that change their members. */
class StopSignTest {

    private static final MembershipChange ADD_TWO =
            new MembershipChange.AddVoters(new TreeMap<>(Map.of(n(4), "", n(5), "")));

    private static MembershipChange remove(int node) {
        return new MembershipChange.Remove(new TreeSet<>(List.of(n(node))));
    }

    @Test
    void whenThreeVotersBecomeFiveAMajorityBecomesThree() {
        var house = new PaxosCluster(3, 5);
        house.at(1).reconfigures(ADD_TWO);
        house.until(() -> house.at(1).status().members().equals(voters(5)));
        house.cutOff(2, 3);
        assertTrue(house.writes(house.at(1)));
        house.cutOff(3, 4, 5);
        assertFalse(house.writes(house.at(1)));
    }

    @Test
    void aProposerThatCannotFinishAChangeLetsAnotherTry() {
        var house = new PaxosCluster(3, 5);
        RaftConfig usual = RaftConfig.defaults();
        RaftConfig hasty =
                usual.withTimes(usual.electionTimeoutNanos() / 3, usual.heartbeatNanos() / 3);
        house.members.put(n(3), new PaxosFixture(EngineKind.PAXOS, hasty, n(3), voters(3)));
        house.until(() -> house.at(3).learned() == house.at(1).learned());
        // The switch of the voters reaches only n2.
        house.loss = (from, to, message) -> isSwitch(message) && !to.equals(n(2));
        house.at(1).reconfigures(ADD_TWO);
        house.until(() -> house.at(1).sent.stream().anyMatch(it -> isSwitch(it.message())));
        house.pass(1);

        // n3 reaches only n2: enough to win phase 1, but no majority of five.
        house.loss =
                (from, to, _) ->
                        List.of(from, to).contains(n(1)) || !List.of(from, to).contains(n(2));
        house.until(() -> house.at(2).status().leader().equals(Optional.of(n(3))));

        house.until(() -> house.at(2).status().members().voters().size() == 5);
    }

    private static boolean isSwitch(PeerMessage message) {
        return message instanceof Accept accept
                && accept.values().stream()
                        .anyMatch(it ->
                                it.kind() == Entry.Kind.MEMBERSHIP
                                        && Members.of(it).voters().size() == 5);
    }

    @Test
    void aLeaderThatRemovesItselfFinishesThatSlotAndTransfers() {
        var house = new PaxosCluster(3, 3);
        house.at(1).reconfigures(remove(1));
        house.until(() -> !house.at(1).leads());
        assertTrue(Members.of(house.at(1).applied.getLast()).isRemoved(n(1)));
        assertTrue(house.until(() -> house.leader().isPresent()) < 10);
    }

    @Test
    void theNewVotersRestartWithoutTheOldOnes() {
        var house = new PaxosCluster(1, 2);
        house.at(1).reconfigures(new MembershipChange.Replace(n(1), n(2), ""));
        house.until(() -> house.at(1).status().members().isRemoved(n(1)));
        house.cutOff(1);
        house.at(2).restart();
        house.until(house.at(2)::leads);
        assertTrue(house.writes(house.at(2)));
    }

    @Test
    void aRemovedProposerWithOldMembersChoosesNothing() {
        var house = new PaxosCluster(3, 3);
        house.cutOff(3);
        house.at(1).reconfigures(remove(3));
        house.pass(4_000);
        long round = house.at(1).status().round();
        house.cutOff();
        house.at(3).receives(1, new TakeOver(round));
        house.pass(2_000);
        assertEquals(round, house.leader().orElseThrow().status().round());
        assertTrue(house.at(3).effects.contains(new Effect.Note(new Event.Removed(n(1)))));
    }

    @Test
    void aRemovedNodeIsHeardIfARecoveryHasKeptIt() {
        var house = new PaxosCluster(3, 3);
        PaxosFixture n2 = house.at(2);
        house.at(1).reconfigures(remove(3));
        house.until(() -> n2.status().members().isRemoved(n(3)));
        long next = n2.learned() + 1;
        Entry kept =
                voters(3).promoted(List.of(n(2), n(3)), 1).entry(n2.status().round() + 1, next);

        assertTrue(n2.receives(3, new Poll(1)).contains(new Want(new SlotRange(next, next))));
        n2.receives(3, new Values(next, List.of(kept)));

        assertTrue(n2.receives(3, new Poll(2)).getFirst() instanceof PollReply);
    }

    @Test
    void aLeaseIsCountedAnewByNewMembers() {
        RaftConfig leases = RaftConfig.defaults().with(RaftConfig.ReadLease.ON);
        var house = new PaxosCluster(EngineKind.PAXOS, leases, 3, 3);
        for (int i : List.of(4, 5))
            house.members.put(
                    n(i),
                    new PaxosFixture(EngineKind.PAXOS, RaftConfig.defaults(), n(i), Members.NONE));
        PaxosFixture leader = house.at(1);
        house.cutOff(3);
        house.pass(400);
        leader.takes(new Input.Read(1));
        assertEquals(1, leader.effectsOf(Effect.ServeRead.class).size());
        leader.reconfigures(ADD_TWO);
        house.until(() -> leader.status().members().equals(voters(5)));
        leader.takes(new Input.Read(2));
        assertEquals(1, leader.effectsOf(Effect.ServeRead.class).size(), "only n2 grants a lease");
    }

    @Test
    void aWriteQuorumThatNoElectionCouldFollowIsRefused() {
        var house = new PaxosCluster(5, 5);
        house.cutOff(4, 5);
        house.pass(400);
        house.at(1).reconfigures(new MembershipChange.WriteQuorum(2));
        assertEquals(
                new Refusal.WouldLoseQuorum(),
                house.at(1).effectsOf(Effect.RefuseRequest.class).getLast().refusal());
        for (int bad : List.of(-1, 1, 4))
            assertEquals(
                    new MembershipChange.Result.Invalid(
                            new InvalidChange(Problem.BAD_WRITE_QUORUM, Optional.empty())),
                    new MembershipChange.WriteQuorum(bad).from(voters(5)));
    }

    @Test
    void raftRefusesAWriteQuorum() {
        PaxosFixture leader = new PaxosCluster(EngineKind.RAFT, RaftConfig.defaults(), 5, 5).at(1);
        leader.reconfigures(new MembershipChange.WriteQuorum(2));
        assertEquals(
                new InvalidChange(Problem.QUORUMS_ARE_FIXED, Optional.empty()),
                leader.effectsOf(Effect.RefuseRequest.class).getLast().refusal());
    }

    @Test
    void aLeaderThatNobodyCouldReplaceDoesNotTransfer() {
        var house = new PaxosCluster(5, 5);
        house.at(1).reconfigures(new MembershipChange.WriteQuorum(2));
        house.cutOff(4, 5);
        house.pass(400);
        house.at(1).takes(new Input.TransferLeadership(9, Optional.empty()));
        house.pass(20);
        assertTrue(house.writes(house.at(1)));
    }
}
