package io.quorate.core.raft;

import static io.quorate.core.raft.RaftFixture.append;
import static io.quorate.core.raft.RaftFixture.matched;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Alarm;
import io.quorate.core.engine.EngineStatus;

import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * When a server asks for a tick. Leaders here are elected at 601 ms, and send heartbeats every 50
 * ms.
 */
final class WakeTest {

    private static RaftFixture idleLeader() {
        RaftFixture n1 = RaftFixture.leader(1);
        for (int peer = 2; peer <= 3; peer++) n1.receives(peer, matched(1, 1));
        n1.applied(1);
        return n1;
    }

    private static List<String> heartbeats(String rest) {
        return List.of(
                "send n2 AppendEntries term=1 " + rest, "send n3 AppendEntries term=1 " + rest);
    }

    @Test
    void aFollowerSleepsUntilItCampaigns() {
        RaftFixture n1 = RaftFixture.follower(1);
        n1.receives(2, append(1, 0, 0, 0));
        assertEquals(List.of(), n1.ticks(n1.sleepMillis() - 1));
        n1.wakes();
        assertEquals(EngineStatus.Role.CANDIDATE, n1.status().role());
    }

    @Test
    void aLearnerWakesOnceToForgetItsLeader() {
        RaftFixture n3 = RaftFixture.learner(1);
        n3.receives(1, append(1, 0, 0, 0));
        assertEquals(List.of("note term 1 has no leader"), n3.wakes());
        assertEquals(Alarm.SLEEP_NANOS_MAX, n3.sleepMillis() * RaftFixture.MILLISECOND);
    }

    @Test
    void aLeaderWakesToAnnounceACommitAndThenForHeartbeats() {
        RaftFixture n1 = idleLeader();
        for (long millis : List.of(5L, 44L, 50L)) {
            assertEquals(millis, n1.sleepMillis());
            assertEquals(heartbeats("prev=1/1 commit=1 heldByAll=1"), n1.wakes());
        }
    }

    @Test
    void aSlowCommitWaitsForTheNextEntriesAsLongAsAFastOne() {
        RaftFixture n1 = RaftFixture.leader(1);
        n1.ticks(20);
        for (int peer = 2; peer <= 3; peer++)
            assertEquals(List.of(), sends(n1.receives(peer, matched(1, 1))));
        assertEquals(5, n1.sleepMillis());
        assertEquals(heartbeats("prev=1/1 commit=1 heldByAll=1"), n1.wakes());
    }

    @Test
    void aFollowerThatAcknowledgesAfterTheNoticeLearnsOfTheCommitAtOnce() {
        RaftFixture n1 = RaftFixture.leader(1);
        n1.ticks(20);
        n1.receives(2, matched(1, 1));
        n1.wakes();

        String notice = heartbeats("prev=1/1 commit=1 heldByAll=1").getLast();
        assertEquals(List.of(notice), sends(n1.receives(3, matched(1, 1))));
        assertEquals(List.of(), sends(n1.receives(3, matched(1, 1))));
    }

    private static List<String> sends(List<String> effects) {
        return effects.stream().filter(effect -> effect.startsWith("send")).toList();
    }

    @Test
    void aLateTickDoesNotShiftTheHeartbeats() {
        RaftFixture n1 = idleLeader();
        n1.ticks(49 + 7);
        assertEquals(43, n1.sleepMillis());
        assertEquals(heartbeats("prev=1/1 commit=1 heldByAll=1"), n1.wakes());
    }

    @Test
    void aLeaderWakesAtTheMomentAtWhichItsQuorumIsLost() {
        RaftFixture n1 = idleLeader();
        long slept = 0;
        for (; n1.status().leads(); n1.wakes()) slept += n1.sleepMillis();
        assertEquals(300, slept);
    }

    @Test
    void aReadThatFoundNoRoundFreeGetsOneAsSoonAsAnotherEnds() {
        RaftFixture n1 = idleLeader();
        int rounds = RaftConfig.defaults().bounds().readRoundsMax();
        for (int ticket = 0; ticket <= rounds; ticket++) n1.reads(ticket);
        assertEquals(49, n1.sleepMillis());
        n1.receives(2, RaftMessage.AppendEntriesReply.success(1, 1, rounds));
        assertEquals(0, n1.sleepMillis());
        assertEquals(heartbeats("prev=1/1 commit=1 round=9 heldByAll=1"), n1.wakes());
    }
}
