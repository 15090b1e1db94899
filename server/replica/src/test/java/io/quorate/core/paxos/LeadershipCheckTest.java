package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.accepted;
import static io.quorate.core.paxos.PaxosFixture.promise;
import static io.quorate.core.paxos.PaxosFixture.voters;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LeadershipCheck;
import io.quorate.core.raft.RaftConfig;

import org.junit.jupiter.api.Test;

import java.util.List;

/** How n1, which leads three voters, confirms reads without full heartbeats. */
class LeadershipCheckTest {

    /** Elects the node, and lets it confirm one read, which tells all peers its commit index. */
    private static long elect(PaxosFixture n1) {
        long ballot = n1.campaigns();
        n1.receives(2, promise(ballot));
        n1.receives(2, accepted(ballot, 1, 1));
        n1.takes(new Input.AllowLeadershipChecks());
        n1.takes(new Input.Read(1));
        n1.receives(2, new LeadershipCheck.Response(ballot, 1));
        n1.effects.clear();
        return ballot;
    }

    @Test
    void aCheckConfirmsOnlyItsOwnBallotAndTheRoundsUpToItsOwn() {
        var n1 = PaxosFixture.among(3);
        long ballot = elect(n1);

        var check = new LeadershipCheck.Request(ballot, 2);
        assertEquals(List.of(check, check), n1.takes(new Input.Read(2)));
        n1.receives(2, new LeadershipCheck.Response(ballot, 1));
        n1.receives(2, new LeadershipCheck.Response(ballot - 1, 2));
        n1.receives(2, new LeadershipCheck.Response(ballot, 3));
        assertEquals(List.of(), n1.effectsOf(Effect.ServeRead.class));

        n1.receives(3, new LeadershipCheck.Response(ballot, 2));
        assertEquals(List.of(new Effect.ServeRead(2, 1)), n1.effectsOf(Effect.ServeRead.class));
    }

    @Test
    void aLeaderWithLeasesSendsHeartbeatsBecauseOnlyThoseRenewThem() {
        var n1 = PaxosFixture.of(RaftConfig.defaults().with(RaftConfig.ReadLease.ON), voters(3));
        elect(n1);
        n1.takes(new Input.Read(2));
        assertEquals(List.of(), n1.sentTo(2, LeadershipCheck.class));
    }
}
