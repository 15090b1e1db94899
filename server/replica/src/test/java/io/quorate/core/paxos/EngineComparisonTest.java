package io.quorate.core.paxos;

import static io.quorate.core.engine.EngineKind.PAXOS;
import static io.quorate.core.engine.EngineKind.RAFT;
import static io.quorate.core.paxos.PaxosFixture.n;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.raft.RaftConfig;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/** Runs both engines under the same conditions, in virtual time, and prints their figures. */
class EngineComparisonTest {

    private static PaxosCluster house(EngineKind kind, int size) {
        return new PaxosCluster(kind, RaftConfig.defaults(), size, size);
    }

    private static <T> T shown(String what, EngineKind kind, T figure) {
        System.out.println(what + ", " + kind.word() + ": " + figure);
        return figure;
    }

    @Test
    void aWriteCostsTheSame() {
        assertEquals(cost(RAFT), cost(PAXOS));
    }

    private static List<Long> cost(EngineKind kind) {
        PaxosCluster house = house(kind, 3);
        house.messages = 0;
        house.members.values().forEach(it -> it.syncs = 0);
        int writes = 1_000;
        respondMillis(house, writes);
        long forces = house.members.values().stream().mapToLong(it -> it.syncs).sum();
        return shown(
                "messages and forces a write",
                kind,
                List.of(house.messages / writes, forces / writes));
    }

    @Test
    @Tag("slow")
    void paxosRespondsSoonerWhenMessagesAreLost() {
        for (int seed = 1; seed <= 5; seed++) {
            assertTrue(p99UnderLoss(PAXOS, seed) < p99UnderLoss(RAFT, seed), "seed " + seed);
        }
    }

    private static int p99UnderLoss(EngineKind kind, int seed) {
        PaxosCluster house = house(kind, 3);
        var random = new SplittableRandom(seed);
        house.loss = (_, _, _) -> random.nextInt(100) < 2;
        List<Integer> millis = respondMillis(house, 10_000);
        shown("2% loss, median ms", kind, millis.get(5_000));
        shown("2% loss, longest ms", kind, millis.getLast());
        return shown("2% loss, p99 ms", kind, millis.get(9_900));
    }

    /** One write comes each millisecond. Returns the times until they are applied, ascending. */
    private static List<Integer> respondMillis(PaxosCluster house, int writes) {
        PaxosFixture leader = house.at(1);
        int before = leader.applied.size();
        var millis = new ArrayList<Integer>();
        for (int now = 0; millis.size() < writes; now++) {
            assertTrue(now < 2 * writes, "writes are not answered");
            leader.offer(1);
            house.pass(1);
            while (millis.size() < leader.applied.size() - before) millis.add(now - millis.size());
        }
        Collections.sort(millis);
        return millis;
    }

    @Test
    void bothReplaceAKilledLeaderWithinATimeout() {
        for (EngineKind kind : EngineKind.values()) {
            PaxosCluster house = house(kind, 3);
            long learned = house.at(1).learned();
            house.cutOff(1);
            for (int i : List.of(2, 3)) house.at(i).takes(new Input.ConnectionClosed(n(1)));
            int millis = house.until(() -> house.leader().orElseThrow().learned() > learned);
            assertTrue(shown("failover ms", kind, millis) < 300);
        }
    }

    @Test
    void aFollowerWhoseDiskStallsDelaysNeither() {
        for (EngineKind kind : EngineKind.values()) {
            PaxosCluster house = house(kind, 3);
            house.at(3).isDiskStuck = true;
            assertEquals(
                    2,
                    shown(
                            "stalled follower, longest ms",
                            kind,
                            respondMillis(house, 1_000).getLast()));
        }
    }

    @Test
    void onlyPaxosWritesWhileMostOfFiveDisksStall() {
        for (EngineKind kind : EngineKind.values()) {
            PaxosCluster house = house(kind, 5);
            if (kind == PAXOS) house.at(1).reconfigures(new MembershipChange.WriteQuorum(2));
            house.pass(20);
            for (int i : List.of(3, 4, 5)) house.at(i).isDiskStuck = true;
            if (kind == RAFT) assertFalse(house.writes(house.at(1)));
            else
                assertEquals(
                        2,
                        shown(
                                "three stalled, longest ms",
                                kind,
                                respondMillis(house, 1_000).getLast()));
        }
    }

    /** The constrained election of Omni-Paxos: the one node that reaches a quorum lacks entries. */
    @Test
    void onlyPaxosHasALeaderWhenTheHubLags() {
        for (EngineKind kind : EngineKind.values()) {
            PaxosCluster house = house(kind, 5);
            house.cutOff(5);
            assertTrue(house.writes(house.at(1)));
            house.loss =
                    (from, to, _) ->
                            List.of(from, to).contains(n(1)) || !List.of(from, to).contains(n(5));
            house.pass(5_000);
            assertEquals(kind == PAXOS, house.leader().filter(house::writes).isPresent());
        }
    }
}
