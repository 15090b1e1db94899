package io.quorate.core.paxos;

import static io.quorate.core.paxos.Legislator.n;
import static io.quorate.core.paxos.Legislator.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Refusal.UnfitChange;
import io.quorate.core.engine.Refusal.UnfitChange.Problem;
import io.quorate.core.paxos.PaxosMessage.TakeOver;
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
        var house = new Parliament(3, 5);
        house.at(1).asks(ADD_TWO);
        house.until(() -> house.at(1).status().members().equals(voters(5)));
        house.cutOff(2, 3);
        assertTrue(house.writes(house.at(1)));
        house.cutOff(3, 4, 5);
        assertFalse(house.writes(house.at(1)));
    }

    @Test
    void aLeaderThatRemovesItselfFinishesThatSlotAndHandsOver() {
        var house = new Parliament(3, 3);
        house.at(1).asks(remove(1));
        house.until(() -> !house.at(1).leads());
        assertTrue(Members.of(house.at(1).applied.getLast()).isRemoved(n(1)));
        assertTrue(house.until(() -> house.leader().isPresent()) < 10);
    }

    @Test
    void theNewVotersRestartWithoutTheOldOnes() {
        var house = new Parliament(1, 2);
        house.at(1).asks(new MembershipChange.Replace(n(1), n(2), ""));
        house.until(() -> house.at(1).status().members().isRemoved(n(1)));
        house.cutOff(1);
        house.at(2).restart();
        house.until(house.at(2)::leads);
        assertTrue(house.writes(house.at(2)));
    }

    @Test
    void aRemovedProposerWithOldMembersChoosesNothing() {
        var house = new Parliament(3, 3);
        house.cutOff(3);
        house.at(1).asks(remove(3));
        house.pass(4_000);
        long round = house.at(1).status().round();
        house.cutOff();
        house.at(3).hears(1, new TakeOver(round));
        house.pass(2_000);
        assertEquals(round, house.leader().orElseThrow().status().round());
        assertTrue(house.at(3).effects.contains(new Effect.Note(new Event.Removed(n(1)))));
    }

    @Test
    void aLeaseIsCountedAnewByNewMembers() {
        RaftConfig leases = RaftConfig.defaults().with(RaftConfig.ReadLease.ON);
        var house = new Parliament(EngineKind.PAXOS, leases, 3, 3);
        for (int i : List.of(4, 5))
            house.members.put(
                    n(i),
                    new Legislator(EngineKind.PAXOS, RaftConfig.defaults(), n(i), Members.NONE));
        Legislator leader = house.at(1);
        house.cutOff(3);
        house.pass(400);
        leader.takes(new Input.Read(1));
        assertEquals(1, leader.did(Effect.ServeRead.class).size());
        leader.asks(ADD_TWO);
        house.until(() -> leader.status().members().equals(voters(5)));
        leader.takes(new Input.Read(2));
        assertEquals(1, leader.did(Effect.ServeRead.class).size(), "only n2 grants a lease");
    }

    @Test
    void aWriteQuorumThatNoElectionCouldFollowIsRefused() {
        var house = new Parliament(5, 5);
        house.cutOff(4, 5);
        house.pass(400);
        house.at(1).asks(new MembershipChange.WriteQuorum(2));
        assertEquals(
                new Refusal.WouldLoseQuorum(),
                house.at(1).did(Effect.RefuseRequest.class).getLast().refusal());
        for (int bad : List.of(-1, 1, 4))
            assertEquals(
                    new MembershipChange.Aim.Unfit(
                            new UnfitChange(Problem.BAD_WRITE_QUORUM, Optional.empty())),
                    new MembershipChange.WriteQuorum(bad).from(voters(5)));
    }

    @Test
    void raftRefusesAWriteQuorum() {
        Legislator leader = new Parliament(EngineKind.RAFT, RaftConfig.defaults(), 5, 5).at(1);
        leader.asks(new MembershipChange.WriteQuorum(2));
        assertEquals(
                new UnfitChange(Problem.QUORUMS_ARE_FIXED, Optional.empty()),
                leader.did(Effect.RefuseRequest.class).getLast().refusal());
    }

    @Test
    void aLeaderThatNobodyCouldReplaceDoesNotHandOver() {
        var house = new Parliament(5, 5);
        house.at(1).asks(new MembershipChange.WriteQuorum(2));
        house.cutOff(4, 5);
        house.pass(400);
        house.at(1).takes(new Input.TransferLeadership(9, Optional.empty()));
        house.pass(20);
        assertTrue(house.writes(house.at(1)));
    }
}
