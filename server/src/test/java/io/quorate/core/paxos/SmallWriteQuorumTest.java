package io.quorate.core.paxos;

import static io.quorate.core.paxos.Legislator.n;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.EngineStatus.Role;
import io.quorate.core.engine.Hole;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.paxos.PaxosMessage.Prepare;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Five voters write to two, and n5 is gone. So an election needs all of the others. */
class SmallWriteQuorumTest {

    private final Parliament house = new Parliament(5, 5);
    private final Legislator leader = house.at(1);
    private final Legislator n4 = house.at(4);
    private final long round = leader.status().round();

    SmallWriteQuorumTest() {
        leader.asks(new MembershipChange.WriteQuorum(2));
        house.pass(20);
        house.cutOff(5);
        house.pass(400);
    }

    @Test
    void aLeaderKeepsItsBallotForAsLongAsADamagedVoterWouldBeMissingForTheNext() {
        n4.restartWith(Optional.of(new Hole(round)));
        house.pass(2_000);
        assertTrue(house.writes(leader));
        assertEquals(Role.MENDING, n4.status().role());

        leader.asks(new MembershipChange.Remove(new TreeSet<>(List.of(n(5)))));
        house.until(() -> n4.status().role() == Role.FOLLOWER);
        assertTrue(house.writes(leader));
    }

    @Test
    void aSoundVoterWithAHigherPromiseGetsANewBallot() {
        n4.hears(5, new Prepare(round + 1, 1, round));
        house.until(() -> n4.status().leader().isPresent());
        assertTrue(house.writes(house.leader().orElseThrow()));
    }
}
