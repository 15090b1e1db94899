package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.accept;
import static io.quorate.core.paxos.PaxosFixture.n;
import static io.quorate.core.paxos.PaxosFixture.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Refusal;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Values;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A change of who must hold a write is done only when those hold the whole log. */
class QuorumChangeTest {

    private static final MembershipChange MAJORITY =
            new MembershipChange.WriteQuorum(Members.MAJORITY);

    private static PaxosCluster fiveThatWriteToTwo() {
        var house = new PaxosCluster(5, 5);
        house.at(1).reconfigures(new MembershipChange.WriteQuorum(2));
        house.pass(100);
        house.at(1).effects.clear();
        return house;
    }

    /** From now on nobody can close a gap. */
    private static void loseCatchUp(PaxosCluster house) {
        house.loss = (_, _, message) -> message instanceof Values;
    }

    private static void assertSurvivesTheLossOfTheFirstTwo(PaxosCluster house) {
        house.cutOff(1, 2);
        house.members.values().forEach(PaxosFixture::restart);
        house.until(() -> house.leader().isPresent());
        assertTrue(house.writes(house.leader().orElseThrow()));
    }

    @Test
    void theWayBackToAMajorityIsAnsweredWhenAMajorityHasTheLog() {
        PaxosCluster house = fiveThatWriteToTwo();
        PaxosFixture leader = house.at(1);
        house.cutOff(3, 4, 5);
        assertTrue(house.writes(leader));
        loseCatchUp(house);

        leader.reconfigures(MAJORITY);
        house.pass(200);

        assertEquals(List.of(), leader.effectsOf(Effect.Reconfigured.class));
        assertEquals(
                new MembershipChange.Result.Invalid(new Refusal.ChangeInProgress()),
                MAJORITY.from(leader.status().members()));
        house.cutOff();
        house.until(() -> !leader.effectsOf(Effect.Reconfigured.class).isEmpty());
        assertFalse(leader.status().members().isChanging());
        assertSurvivesTheLossOfTheFirstTwo(house);
    }

    @Test
    void itIsRefusedWhileWritesWouldNeedMembersThatLag() {
        PaxosCluster house = fiveThatWriteToTwo();
        PaxosFixture leader = house.at(1);
        house.cutOff(3, 4, 5);
        assertTrue(house.writes(leader));
        loseCatchUp(house);
        house.pass(1_000);

        leader.reconfigures(MAJORITY);

        assertEquals(
                new Refusal.WouldLoseQuorum(),
                leader.effectsOf(Effect.RefuseRequest.class).getLast().refusal());
        assertTrue(house.writes(leader));
    }

    @Test
    void threeVotersHaveBecomeFiveWhenThreeHaveTheLog() {
        var house = new PaxosCluster(3, 5);
        PaxosFixture leader = house.at(1);
        house.cutOff(3, 5);
        leader.reconfigures(
                new MembershipChange.AddVoters(new TreeMap<>(Map.of(n(4), "", n(5), ""))));
        house.until(() ->
                leader.status().members().isChanging()
                        && house.at(4).learned() == leader.learned());
        // Both new voters keep up, but miss the last write before the switch.
        house.loss =
                (_, to, message) -> to.equals(n(3)) || (hasCommand(message) && !to.equals(n(2)));
        house.until(() -> house.at(5).learned() == leader.learned());
        leader.offer(1);
        house.pass(200);

        assertEquals(5, leader.status().members().voters().size());
        assertTrue(leader.status().members().isChanging());
        house.cutOff();
        house.until(() -> !leader.status().members().isChanging());
        assertSurvivesTheLossOfTheFirstTwo(house);
    }

    private static boolean hasCommand(PeerMessage message) {
        List<Entry> values =
                switch (message) {
                    case Accept accept -> accept.values();
                    case Values response -> response.values();
                    default -> List.of();
                };
        return values.stream().anyMatch(value -> value.kind() == Entry.Kind.COMMAND);
    }

    @Test
    void aSecondVoterThatNeverAnswersGetsAnotherAddress() {
        var house = new PaxosCluster(1, 2);
        house.cutOff(2);
        PaxosFixture leader = house.at(1);
        leader.reconfigures(new MembershipChange.AddVoters(new TreeMap<>(Map.of(n(2), "wrong:1"))));
        house.pass(1_000);
        leader.reconfigures(new MembershipChange.Readdress(new TreeMap<>(Map.of(n(2), "right:1"))));
        house.pass(100);
        assertEquals("right:1", leader.status().members().find(n(2)).orElseThrow().address());
        assertTrue(house.writes(leader));
    }
}
