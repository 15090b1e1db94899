package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.command.Command;
import io.quorate.core.command.Digest;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftConfigs;
import io.quorate.core.raft.RaftEngine;
import io.quorate.core.store.ColumnFamily;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.digest.DigestLimits;
import io.quorate.replica.digest.DigestMessage;
import io.quorate.replica.digest.DigestStatus;
import io.quorate.replica.snapshot.SnapshotMessage;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** Members compare their states, and a corrupt one is quarantined and repaired. */
class CorruptionReplicaTest {

    private static final long MILLISECOND = 1_000_000;

    private static final DigestLimits COMPARING = new DigestLimits(200 * MILLISECOND, 0, 0);

    private static final DigestLimits SCRUBBING =
            new DigestLimits(200 * MILLISECOND, 1 << 20, 300 * MILLISECOND);

    static Engine engine(NodeId self, RecoveredState recovered) {
        var random = new SplittableRandom(self.hashCode());
        return new RaftEngine(
                RaftConfig.defaults(), self, recovered, random, EngineValues.memory());
    }

    /** An engine that holds little of its log in memory. */
    private static Engine smallEngine(NodeId self, RecoveredState recovered) {
        var usual = RaftConfig.defaults().bounds();
        var small =
                new RaftConfig.Bounds(
                        usual.inflightMessagesMax(),
                        usual.inflightBytesMax(),
                        usual.appendBytesMax(),
                        usual.entryBytesMax(),
                        usual.unappliedBytesMax(),
                        usual.unappliedEntriesMax(),
                        2_000,
                        1_000,
                        usual.readsWaitingMax(),
                        usual.readRoundsMax());
        var random = new SplittableRandom(self.hashCode());
        return new RaftEngine(
                RaftConfigs.withBounds(RaftConfig.defaults(), small),
                self,
                recovered,
                random,
                EngineValues.memory());
    }

    private static ReplicaCluster cluster(int size, DigestLimits digests) {
        ReplicaLimits limits = TestLimits.with(ReplicaLimits.defaults(), digests);
        var cluster = new ReplicaCluster(size, limits, CorruptionReplicaTest::engine);
        cluster.upgradeVersion();
        cluster.putUntilDone("first", "of all");
        return cluster;
    }

    static ReplicaMember follower(ReplicaCluster cluster) {
        ReplicaMember leader = cluster.leader();
        return cluster.members().stream().filter(member -> member != leader).findFirst().get();
    }

    /** Corrupts a state in memory, as a bad disk would. */
    static void rot(ReplicaMember member) {
        member.liveStore()
                .corrupt(ColumnFamily.LATEST, Bytes.utf8("~rot"), Bytes.utf8("nobody wrote this"));
    }

    /** After the restart the member continues with a digest that does not match its rows. */
    static void goWrong(ReplicaMember member) {
        member.liveStore().corrupt(ColumnFamily.META, Bytes.utf8("d"), new Digest(1, 2).encode());
        member.killProcess();
        member.start();
    }

    static DigestStatus compare(ReplicaCluster cluster, ReplicaMember member) {
        List<DigestStatus> said = new ArrayList<>();
        member.post(new ReplicaInput.CheckDigests((status, _) -> said.add(status)));
        cluster.runUntil("a comparison", () -> !said.isEmpty());
        return said.getFirst();
    }

    private static void settleAlike(ReplicaCluster cluster) {
        cluster.runUntil(
                "equal members",
                () ->
                        compare(cluster, cluster.leader()).verdict()
                                instanceof DigestVerdict.Consistent);
        cluster.settle();
        for (ReplicaMember member : cluster.members()) {
            assertEquals(cluster.leader().get("first"), member.get("first"));
            assertEquals(
                    Optional.empty(), member.liveStore().get(ColumnFamily.LATEST, bytes("~rot")));
        }
    }

    private static Bytes bytes(String text) {
        return Bytes.utf8(text);
    }

    @Test
    void allMembersReportTheirDigestsAtTheSameEntry() {
        ReplicaCluster cluster = cluster(3, COMPARING);
        for (ReplicaMember member : cluster.members()) {
            DigestStatus status = compare(cluster, member);
            assertEquals(new DigestVerdict.Consistent(), status.verdict());
            assertEquals(3, status.reports().all().size());
            assertEquals(
                    1,
                    status.reports().all().stream().map(each -> each.result()).distinct().count());
            assertTrue(status.isHealthy());
        }
    }

    @Test
    void aFollowerThatDiffersIsReplacedByAMemberOfTheMajority() {
        ReplicaCluster cluster = cluster(3, COMPARING);
        ReplicaMember wrong = follower(cluster);
        goWrong(wrong);
        cluster.runUntil("another state", wrong::hasBeenReplaced);
        settleAlike(cluster);
    }

    @Test
    void withTheDefaultsAChangeIsComparedWithinSeconds() {
        ReplicaCluster cluster = cluster(3, DigestLimits.defaults(0));
        cluster.run(3_000);
        ReplicaMember wrong = follower(cluster);
        goWrong(wrong);
        cluster.putUntilDone("a", "change");
        cluster.run(10_000);
        assertTrue(wrong.hasBeenReplaced());
    }

    @Test
    void aCorruptStateIsNotServed() {
        ReplicaCluster cluster = cluster(3, COMPARING);
        ReplicaMember wrong = follower(cluster);
        cluster.disturb(message ->
                message instanceof SnapshotMessage
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        goWrong(wrong);
        cluster.runUntil("a verdict", wrong::isQuarantined);
        for (ReplicaInput.ReadLevel level : ReplicaInput.ReadLevel.values()) {
            var read = new RecordedRead("first");
            wrong.post(new ReplicaInput.Read(level, read));
            cluster.runUntil("an answer", read::isComplete);
            assertInstanceOf(Failure.StateCorrupt.class, read.failure().orElseThrow());
        }
        wrong.killProcess();
        wrong.start();
        cluster.runUntil("the same verdict after a restart", wrong::isQuarantined);
        cluster.putUntilDone("second", "without it");
    }

    /** Its log keeps growing until a replacement state arrives. */
    @Test
    void aQuarantinedMemberCountsInEveryQuorum() {
        ReplicaLimits limits = TestLimits.with(ReplicaLimits.defaults(), COMPARING);
        var cluster = new ReplicaCluster(3, limits, CorruptionReplicaTest::smallEngine);
        cluster.putUntilDone("first", "of all");
        ReplicaMember wrong = follower(cluster);
        cluster.disturb(message ->
                message instanceof SnapshotMessage
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        goWrong(wrong);
        cluster.runUntil("a verdict", wrong::isQuarantined);
        ReplicaMember leader = cluster.leader();
        for (ReplicaMember member : cluster.members()) {
            if (member != leader && member != wrong) member.crash();
        }
        for (int i = 0; i < 100; i++) cluster.putUntilDone("second", "x".repeat(100) + i);
        cluster.disturb(message -> ReplicaCluster.Fate.IN_TIME);
        cluster.runUntil("another state", wrong::hasBeenReplaced);
        cluster.putUntilDone("second", "by both");
        cluster.runUntil("the last value", () -> wrong.get("second").equals(leader.get("second")));
    }

    /** The one other member needs the damaged one's vote, and then has the state for it. */
    @Test
    void aLeaderWithADamagedStoreVotesAndIsRepairedWithoutAVerdict() {
        ReplicaCluster cluster = cluster(3, COMPARING);
        ReplicaMember damaged = cluster.leader();
        follower(cluster).crash();
        damaged.liveStore().markDamaged("a block has a wrong checksum");
        cluster.runUntil("another state", damaged::hasBeenReplaced);
        cluster.putUntilDone("after", "the repair");
        cluster.runUntil("the new value", () -> damaged.get("after").isPresent());
    }

    @Test
    void aMemberWhoseSnapshotIsRefusedFindsItsOwnDamage() {
        ReplicaCluster cluster = cluster(3, COMPARING);
        ReplicaMember sender = cluster.leader();
        sender.liveStore().damageUnreadFile();
        var refusal = new SnapshotMessage.Ended(Bytes.EMPTY, SnapshotMessage.Outcome.FAILED);
        sender.post(new ReplicaInput.FromPeer(follower(cluster).id(), refusal));
        cluster.runUntil("another state", sender::hasBeenReplaced);
        settleAlike(cluster);
    }

    @Test
    void aScrubFindsCorruptionAndTheStateIsReplaced() {
        ReplicaCluster cluster = cluster(3, SCRUBBING);
        ReplicaMember corrupt = follower(cluster);
        rot(corrupt);
        cluster.runUntil("another state", corrupt::hasBeenReplaced);
        settleAlike(cluster);
    }

    /** The third is not believed because it is the last one, but because the two say the same. */
    @Test
    void twoCorruptMembersOfThreeGetTheCorrectState() {
        ReplicaCluster cluster = cluster(3, SCRUBBING);
        cluster.disturb(message ->
                message instanceof SnapshotMessage
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        ReplicaMember sound = cluster.leader();
        List<ReplicaMember> corrupt =
                cluster.members().stream().filter(member -> member != sound).toList();
        corrupt.forEach(CorruptionReplicaTest::rot);
        cluster.runUntil(
                "two verdicts", () -> corrupt.stream().allMatch(ReplicaMember::isQuarantined));
        cluster.run(1_000);
        cluster.disturb(message -> ReplicaCluster.Fate.IN_TIME);
        cluster.runUntil(
                "two other states",
                () -> corrupt.stream().allMatch(ReplicaMember::hasBeenReplaced));
        settleAlike(cluster);
    }

    @Test
    void aCorruptLeaderStepsDown() {
        ReplicaCluster cluster = cluster(3, SCRUBBING);
        ReplicaMember corrupt = cluster.leader();
        rot(corrupt);
        cluster.runUntil("another state", corrupt::hasBeenReplaced);
        settleAlike(cluster);
    }

    /** Otherwise the leader would refuse the token of an operator who signs in at a follower. */
    @Test
    void aSigningKeyIsPublishedDuringADivergence() {
        ReplicaCluster cluster = cluster(2, COMPARING);
        goWrong(follower(cluster));
        awaitDivergence(cluster);
        var key = new AccountChange.AddSigningKey(Bytes.utf8("key"));
        assertTrue(cluster.write(new Command.ChangeAccounts(key)).isDone());
        var user = new AccountChange.DeleteUser("ann");
        assertInstanceOf(
                Failure.StatesDiverged.class,
                cluster.write(new Command.ChangeAccounts(user)).failure().orElseThrow());
    }

    /** Two cannot outvote each other: nobody is replaced, and nothing is written. */
    @Test
    void withNoMajorityNothingIsWrittenAndNobodyIsReplaced() {
        ReplicaCluster cluster = cluster(2, COMPARING);
        ReplicaMember wrong = follower(cluster);
        goWrong(wrong);
        awaitDivergence(cluster);
        assertNothingIsWritten(cluster);
        cluster.run(2_000);
        for (ReplicaMember member : cluster.members()) assertFalse(member.hasBeenReplaced());
    }

    private static void awaitDivergence(ReplicaCluster cluster) {
        cluster.runUntil(
                "a verdict",
                () ->
                        compare(cluster, cluster.leader()).verdict()
                                instanceof DigestVerdict.Diverged);
    }

    private static void assertNothingIsWritten(ReplicaCluster cluster) {
        RecordedWrite write = cluster.put(cluster.leader(), "second", "refused");
        cluster.runUntil("an answer", write::isComplete);
        assertInstanceOf(Failure.StatesDiverged.class, write.failure().orElseThrow());
    }

    /** With a copy, one of the two states would win by chance. */
    @Test
    void aMemberThatWaitsForAStateGetsNoneDuringADivergence() {
        ReplicaCluster cluster = cluster(3, COMPARING);
        cluster.disturb(message ->
                message instanceof SnapshotMessage
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        ReplicaMember waiting = follower(cluster);
        goWrong(waiting);
        cluster.runUntil("a verdict", waiting::isQuarantined);
        ReplicaMember leader = cluster.leader();
        for (ReplicaMember member : cluster.members()) {
            if (member != leader && member != waiting) goWrong(member);
        }
        awaitDivergence(cluster);
        cluster.run(100);
        cluster.disturb(_ -> ReplicaCluster.Fate.IN_TIME);
        cluster.run(5_000);
        assertFalse(waiting.hasBeenReplaced());
        assertNothingIsWritten(cluster);
    }

    /** A silent member may still differ, after any change of leader or restart. */
    @Test
    void aDivergenceLastsWhileOneMemberIsSilent() {
        ReplicaCluster cluster = cluster(2, COMPARING);
        goWrong(follower(cluster));
        awaitDivergence(cluster);
        cluster.disturb(message ->
                message instanceof DigestMessage
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        for (int restarts = 0; restarts < 2; restarts++) {
            cluster.runUntil("silence", () -> hasSilent(compare(cluster, cluster.leader())));
            DigestStatus status = compare(cluster, cluster.leader());
            assertTrue(hasSilent(status));
            assertInstanceOf(DigestVerdict.Diverged.class, status.verdict());
            assertNothingIsWritten(cluster);
            ReplicaMember leader = cluster.leader();
            leader.killProcess();
            leader.start();
        }
    }

    private static boolean hasSilent(DigestStatus status) {
        return status.reports().all().stream()
                .anyMatch(report -> report.result() instanceof Result.Missing);
    }

    /** An operator chooses one of two states by removing the other member. */
    @Test
    void removingTheDifferingMemberEndsADivergence() {
        ReplicaCluster cluster = cluster(2, COMPARING);
        goWrong(follower(cluster));
        awaitDivergence(cluster);
        ReplicaMember kept = cluster.leader();
        RecordedChange removal = remove(cluster, kept, follower(cluster));
        assertTrue(removal.isDone(), () -> "refused: " + removal.failure());
        cluster.runUntil(
                "a verdict",
                () -> compare(cluster, kept).verdict() instanceof DigestVerdict.Consistent);
        RecordedWrite write = cluster.put(kept, "second", "by one");
        cluster.runUntil("an answer", write::isComplete);
        assertTrue(write.isDone(), () -> "refused: " + write.failure());
    }

    /** Two members of which one is corrupt could not tell which. */
    @Test
    void aChangeThatLeavesTooFewHealthyStatesIsRefused() {
        ReplicaCluster cluster = cluster(3, COMPARING);
        cluster.disturb(message ->
                message instanceof SnapshotMessage
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        ReplicaMember wrong = follower(cluster);
        goWrong(wrong);
        cluster.runUntil("a verdict", wrong::isQuarantined);
        ReplicaMember leader = cluster.leader();
        ReplicaMember sound =
                cluster.members().stream()
                        .filter(member -> member != leader && member != wrong)
                        .findFirst()
                        .get();
        RecordedChange removal = remove(cluster, leader, sound);
        assertInstanceOf(Failure.WouldLoseHealthyMajority.class, removal.failure().orElseThrow());
        RecordedChange better = remove(cluster, leader, wrong);
        assertTrue(better.isDone(), () -> "refused: " + better.failure());
    }

    private static RecordedChange remove(
            ReplicaCluster cluster, ReplicaMember leader, ReplicaMember leaver) {
        var change = new MembershipChange.Remove(new TreeSet<>(Set.of(leaver.id())));
        return cluster.change(leader, change);
    }

    @Test
    void aMemberThatIsDownIsNoReasonToStop() {
        ReplicaCluster cluster = cluster(3, SCRUBBING);
        follower(cluster).crash();
        DigestStatus status = compare(cluster, cluster.leader());
        assertEquals(new DigestVerdict.Consistent(), status.verdict());
        cluster.putUntilDone("second", "with two");
    }
}
