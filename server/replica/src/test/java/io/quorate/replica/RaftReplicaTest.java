package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftEngine;
import io.quorate.core.raft.RaftMessage;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.SplittableRandom;

/** The replica and the journal under Raft. */
final class RaftReplicaTest extends ElectingReplicaContract {

    @Override
    Engine engine(NodeId self, RecoveredState recovered) {
        var random = new SplittableRandom(self.hashCode());
        return new RaftEngine(
                RaftConfig.defaults(), self, recovered, random, EngineValues.memory());
    }

    @Test
    void theJournalReleasesWhatIsDurablyAppliedHereAndDurableEverywhere() {
        ReplicaCluster cluster = cluster(flushingAt(20_000));
        for (int i = 0; i < 4_000; i++) cluster.put(cluster.leader(), "k" + i, "v".repeat(100));
        cluster.settle();
        cluster.runUntil(
                "shorter journals",
                () ->
                        cluster.members().stream()
                                .allMatch(member -> member.journalFirstIndex() > 1));
    }

    @Test
    void aLeaderWithAFullDiskTransfersLeadership() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        ReplicaMember full = cluster.leader();
        cluster.putUntilDone("warm", "up");
        full.post(new ReplicaInput.JournalSpace(false));

        cluster.runUntil("another leader", () -> isLedByAnother(cluster, full));
        RecordedWrite write = cluster.put(cluster.leader(), "k", "v");
        cluster.runUntil("an answer", write::isDone);
    }

    /** The two with full disks would transfer the leadership to each other for ever. */
    @Test
    void leadershipMovesOnUntilAMemberHasFreeSpace() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        ReplicaMember hasRoom = cluster.members().getLast();
        hasRoom.post(new ReplicaInput.JournalSpace(false));
        cluster.runUntil("another leader", () -> isLedByAnother(cluster, hasRoom));
        hasRoom.post(new ReplicaInput.JournalSpace(true));
        for (ReplicaMember member : cluster.members()) {
            if (member != hasRoom) member.post(new ReplicaInput.JournalSpace(false));
        }

        cluster.runUntil("a leader with room", () -> cluster.leader() == hasRoom);
    }

    /**
     * Its followers respond, so it keeps all others from leading, and get nothing onto their disks.
     */
    @Test
    void aLeaderThatGetsNothingCommittedLetsAnotherLead() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        ReplicaMember leader = cluster.leader();
        cluster.putUntilDone("warm", "up");
        long term = leader.status().engine().round();
        cluster.disturb(message ->
                message instanceof RaftMessage.AppendEntries append
                                && append.term() == term
                                && !append.entries().isEmpty()
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        cluster.put(leader, "k", "v");

        cluster.runUntil("another leader", () -> isLedByAnother(cluster, leader));
        cluster.putUntilDone("k", "w");
    }

    /** Any transferee may lack too much of the log, and reach one that does not. */
    @Test
    void aLeaderWithAFullDiskResignsIfNobodyTakesOver() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        ReplicaMember full = cluster.leader();
        cluster.putUntilDone("warm", "up");
        cluster.disturb(message ->
                message instanceof RaftMessage.TimeoutNow
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        full.post(new ReplicaInput.JournalSpace(false));

        cluster.runUntil("another leader", () -> isLedByAnother(cluster, full));
    }

    @Test
    void aFollowerWithAFullDiskStillNamesTheLeader() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        ReplicaMember leader = cluster.leader();
        cluster.putUntilDone("warm", "up");
        cluster.settle();
        ReplicaMember full =
                cluster.members().stream().filter(other -> other != leader).findFirst().get();
        full.post(new ReplicaInput.JournalSpace(false));

        RecordedWrite write = cluster.put(full, "k", "v");
        cluster.runUntil("an answer", write::isComplete);
        assertEquals(new Failure.NotLeader(Optional.of(leader.id())), write.failure().get());
    }

    /** A caller that took it for the leader would retry there for ever. */
    @Test
    void anOverloadedFollowerNamesTheLeader() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        ReplicaMember leader = cluster.leader();
        cluster.putUntilDone("warm", "up");
        cluster.settle();
        ReplicaMember follower =
                cluster.members().stream().filter(other -> other != leader).findFirst().get();

        var names = new Failure.NotLeader(Optional.of(leader.id()));
        var overloaded = new Failure.Overloaded("mailbox");
        assertEquals(names, writeRefusedBy(follower));
        assertEquals(overloaded, writeRefusedBy(leader));
        assertEquals(names, readRefusedBy(follower, ReplicaInput.ReadLevel.LINEARIZABLE));
        assertEquals(overloaded, readRefusedBy(follower, ReplicaInput.ReadLevel.EVENTUAL));
    }

    private static Failure writeRefusedBy(ReplicaMember member) {
        var write = new RecordedWrite();
        member.refuse(new ReplicaInput.Write(Bytes.utf8("never decoded"), write));
        return write.failure().orElseThrow();
    }

    private static Failure readRefusedBy(ReplicaMember member, ReplicaInput.ReadLevel level) {
        var read = new RecordedRead("k");
        member.refuse(new ReplicaInput.Read(level, read));
        return read.failure().orElseThrow();
    }

    @Test
    void aReadAtARevisionWaitsUntilItIsApplied() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        for (int i = 1; i <= 30; i++) cluster.putUntilDone("k", "v" + i);
        for (ReplicaMember member : cluster.members()) {
            var read = new RecordedRead("k");
            member.post(new ReplicaInput.ReadAtRevision(30, read));
            cluster.runUntil("an answer", read::isComplete);
            assertEquals(Optional.of("v30"), read.value(), member.id().toString());
        }
    }

    @Test
    void aReadOfARevisionThatWasNeverMadeIsRefused() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        cluster.putUntilDone("k", "v");
        for (ReplicaMember member : cluster.members()) {
            var read = new RecordedRead("k");
            member.post(new ReplicaInput.ReadAtRevision(2, read));
            cluster.runUntil("an answer", read::isComplete);
            assertEquals(Optional.of(new Failure.FutureRevision(2, 1)), read.failure());
        }
    }

    @Test
    void aLeaderWithALongStoreStallTransfersLeadership() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        ReplicaMember stuck = cluster.leader();
        cluster.putUntilDone("warm", "up");
        stuck.stallStore(true);
        RecordedWrite lost = cluster.put(stuck, "k", "v");

        cluster.runUntil("another leader", () -> isLedByAnother(cluster, stuck));
        cluster.runUntil("an answer", () -> lost.failure().isPresent());
        assertTrue(lost.failure().orElseThrow() instanceof Failure.OutcomeUnknown);
        RecordedWrite write = cluster.put(cluster.leader(), "k", "w");
        cluster.runUntil("an answer", write::isDone);
    }

    @Test
    void aMemberWhoseJournalLostRecordsIsRepairedByTheOthersAndCountsAgain() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        for (int i = 0; i < 100; i++) cluster.putUntilDone("k" + i, "before");
        ReplicaMember damaged = cluster.leader();
        cluster.settle();
        damaged.crash();
        damaged.corruptRecord();
        cluster.putUntilDone("k0", "meanwhile");
        damaged.start();
        assertEquals(EngineStatus.Role.MENDING, damaged.status().engine().role());

        cluster.runUntil(
                "a whole member",
                () -> damaged.status().engine().role() != EngineStatus.Role.MENDING);
        ReplicaMember other =
                cluster.members().stream()
                        .filter(member -> member != damaged && member != cluster.leader())
                        .findFirst()
                        .get();
        cluster.settle();
        other.crash();
        cluster.putUntilDone("k1", "after");
        damaged.crash();
        damaged.start();
        cluster.putUntilDone("k2", "after");
        cluster.settle();
        assertEquals(Optional.of("meanwhile"), damaged.get("k0"));
        assertEquals(Optional.of("after"), damaged.get("k1"));
        assertEquals(Optional.of("before"), damaged.get("k99"));
    }

    private static boolean isLedByAnother(ReplicaCluster cluster, ReplicaMember than) {
        return cluster.members().stream()
                .filter(member -> member != than)
                .anyMatch(member -> member.status().engine().role() == EngineStatus.Role.LEADER);
    }

    @Test
    void aLeaderThatHasHandedOverWaitsForTheSlackBeforeItGoesOn() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        cluster.putUntilDone("warm", "up");
        cluster.setTimeoutSlack(2_000);
        cluster.disturb(message ->
                message instanceof RaftMessage.TimeoutNow
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        var transfer = new RecordedChange();
        cluster.leader().post(new ReplicaInput.Transfer(Optional.empty(), transfer));
        cluster.run(2_000);
        assertEquals(Optional.empty(), transfer.failure());
        cluster.run(1_000);
        assertEquals(Optional.of(new Failure.TransferTimedOut()), transfer.failure());
    }
}
