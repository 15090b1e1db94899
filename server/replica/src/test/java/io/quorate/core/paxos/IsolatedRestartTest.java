package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.accept;
import static io.quorate.core.paxos.PaxosFixture.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.raft.RaftConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;

/** What a member knows after a crash, while it hears from nobody or of nothing new. */
class IsolatedRestartTest {

    private static LogId last(PaxosFixture member) {
        EngineStatus status = member.status();
        return new LogId(status.lastTerm(), status.lastIndex());
    }

    private static PaxosCluster three(EngineKind engine) {
        return new PaxosCluster(engine, RaftConfig.defaults(), 3, 3);
    }

    private static void crashAll(PaxosCluster house) {
        house.loss = (_, _, _) -> true;
        house.members.values().forEach(PaxosFixture::restart);
        house.pass(10);
    }

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void itAppliesWhatItKnewToBeCommittedASecondBefore(EngineKind engine) {
        PaxosCluster house = three(engine);
        assertTrue(house.writes(house.at(1)));
        house.until(() -> house.at(3).learned() == house.at(1).learned());
        List<Entry> shown = List.copyOf(house.at(1).applied);
        house.pass(1_000);

        crashAll(house);

        assertEquals(shown, house.at(1).applied);
        assertEquals(shown, house.at(3).applied);
    }

    /** A damaged last batch is cut as a torn tail, although the member has acknowledged it. */
    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void theLeaderOfAnIdleGroupSendsAgainWhatWasCutFromItsJournal(EngineKind engine) {
        PaxosCluster house = three(engine);
        Runnable cut = house.at(3).cutOfLaterBatches();
        assertTrue(house.writes(house.at(1)));
        house.until(() -> house.at(3).learned() == house.at(1).learned());

        cut.run();

        house.until(() -> house.at(3).applied.equals(house.at(1).applied));
    }

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void itDoesNotApplyWhatItOnlyHolds(EngineKind engine) {
        PaxosCluster house = three(engine);
        long committed = house.at(1).learned();
        house.cutOff(1);
        house.at(1).offer(3);
        house.pass(1_100);

        crashAll(house);

        assertEquals(committed, house.at(1).applied.getLast().index());
        assertEquals(committed + 3, last(house.at(1)).index());
    }

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void underLoadThatCostsNoSyncAndAtRestOne(EngineKind engine) {
        PaxosCluster house = three(engine);
        house.pass(1_100);
        PaxosFixture leader = house.at(1);
        int before = leader.syncs;
        long secondBefore = 0;
        for (int i = 0; i < 2_000; i++) {
            if (i == 1_000) secondBefore = leader.learned();
            leader.offer(1);
            house.pass(1);
        }
        assertEquals(before + 2_000, leader.syncs);
        int atFollower = house.at(2).syncs;
        leader.restart();
        assertTrue(leader.learned() >= secondBefore);

        house.until(() -> house.leader().isPresent());
        house.pass(1_100);
        assertTrue(house.at(2).syncs > atFollower);
        atFollower = house.at(2).syncs;
        house.pass(3_000);
        assertEquals(atFollower, house.at(2).syncs);
    }

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void itsStatusShowsAWriteThatItDidNotKnowToBeCommitted(EngineKind engine) {
        PaxosCluster house = three(engine);
        house.cutOff(3);
        long before = house.at(1).learned();
        house.at(1).offer(1);
        house.until(() -> house.at(1).learned() > before);

        crashAll(house);

        assertEquals(before + 1, last(house.at(2)).index());
        assertEquals(before, last(house.at(3)).index());
    }

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void theLongerLogOfADeposedLeaderShowsAsOlder(EngineKind engine) {
        PaxosCluster house = three(engine);
        house.cutOff(1);
        house.at(1).offer(50);
        house.until(() -> !house.at(1).leads() && house.leader().isPresent());
        assertTrue(house.writes(house.leader().orElseThrow()));

        crashAll(house);

        assertTrue(last(house.at(1)).index() > last(house.at(2)).index());
        assertTrue(last(house.at(1)).term() < last(house.at(2)).term());
    }

    @Test
    void underPaxosItsLogEndsAtTheFirstGap() {
        PaxosFixture n1 = PaxosFixture.among(3);
        n1.receives(2, accept(4, 1, Entry.noOp(4, 1), value(4, 2)));
        n1.receives(2, accept(4, 1, value(4, 4)));
        n1.restart();

        assertEquals(new LogId(4, 2), last(n1));
    }
}
