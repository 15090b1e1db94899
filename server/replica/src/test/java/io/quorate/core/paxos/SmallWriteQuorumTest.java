package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.n;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus.Role;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.paxos.message.PaxosMessage.Prepare;
import io.quorate.core.raft.RaftConfig;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Five voters write to two, and n5 is gone. So an election needs all of the others. */
class SmallWriteQuorumTest {

    private final PaxosCluster house = new PaxosCluster(5, 5);
    private final PaxosFixture leader = house.at(1);
    private final PaxosFixture n4 = house.at(4);
    private final long round = leader.status().round();

    SmallWriteQuorumTest() {
        leader.reconfigures(new MembershipChange.WriteQuorum(2));
        house.pass(20);
        house.cutOff(5);
        house.pass(400);
    }

    @Test
    void aLeaderKeepsItsBallotWhileTheNextWouldNeedACorruptVoter() {
        n4.restartWith(Optional.of(new JournalHole(round)));
        house.pass(2_000);
        assertTrue(house.writes(leader));
        assertEquals(Role.MENDING, n4.status().role());

        leader.reconfigures(new MembershipChange.Remove(new TreeSet<>(List.of(n(5)))));
        house.until(() -> n4.status().role() == Role.FOLLOWER);
        assertTrue(house.writes(leader));
    }

    @Test
    void aHealthyVoterWithAHigherPromiseGetsANewBallot() {
        n4.receives(5, new Prepare(round + 1, 1, round));
        house.until(() -> n4.status().leader().isPresent());
        assertTrue(house.writes(house.leader().orElseThrow()));
    }

    private void loseTwo() {
        house.cutOff(4, 5);
        house.pass(400);
    }

    @Test
    void aLeaderThatNobodyCanReplaceGoesOnAfterAPause() {
        loseTwo();
        leader.pause(400);
        house.pass(1);
        assertFalse(leader.leads());

        house.until(leader::leads);
        assertTrue(house.writes(leader));
    }

    @Test
    void itGoesOnWhenItsFollowersAreBackAndReadsWaitForItsOpenWrites() {
        loseTwo();
        house.cutOff(1, 4, 5);
        leader.offer(1);
        house.pass(2_000);
        assertFalse(leader.leads());
        long open = leader.status().lastIndex();

        house.cutOff(4, 5);
        house.until(leader::leads);
        leader.takes(new Input.Read(1));
        house.until(() -> !leader.effectsOf(Effect.ServeRead.class).isEmpty());
        assertEquals(
                List.of(new Effect.ServeRead(1, open)), leader.effectsOf(Effect.ServeRead.class));
    }

    @Test
    void echoesFromBeforeThePauseConfirmNoLaterRead() {
        loseTwo();
        leader.takes(new Input.Read(1));
        house.until(() -> !leader.effectsOf(Effect.ServeRead.class).isEmpty());
        leader.pause(400);
        house.pass(1);
        house.until(leader::leads);

        house.cutOff(1, 4, 5);
        leader.takes(new Input.Read(2));
        for (int millis = 0; millis < 1_000; millis++) {
            house.pass(1);
            assertFalse(
                    leader.effectsOf(Effect.ServeRead.class).stream()
                            .anyMatch(read -> read.ticket() == 2));
        }
    }

    @Test
    void itDoesNotGoOnWithAnAcceptorThatHasPromisedALaterBallot() {
        house.cutOff(1, 2, 3, 4, 5);
        house.until(() -> !leader.leads());
        house.at(2).receives(5, new Prepare(round + 1, 1, round));

        house.cutOff(3, 4, 5);
        for (int millis = 0; millis < 3_000; millis++) {
            house.pass(1);
            assertFalse(leader.leads());
        }
    }

    @Test
    void votersThatAreGoneCanBeRemovedWhileAnotherIsBeingAdded() {
        house.members.put(
                n(6),
                new PaxosFixture(EngineKind.PAXOS, RaftConfig.defaults(), n(6), Members.NONE));
        house.cutOff(5, 6);
        leader.reconfigures(new MembershipChange.AddVoters(new TreeMap<>(Map.of(n(6), ""))));
        house.cutOff(4, 5, 6);
        house.pass(400);
        house.cutOff(4, 5);
        house.pass(100);

        leader.reconfigures(new MembershipChange.Remove(new TreeSet<>(List.of(n(4), n(5)))));
        house.until(() -> !leader.status().members().isChanging());
        assertEquals(Set.of(n(1), n(2), n(3), n(6)), leader.status().members().voters());
    }
}
