package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftConfigs;
import io.quorate.core.raft.RaftEngine;
import io.quorate.replica.snapshot.SnapshotEvent;
import io.quorate.replica.snapshot.SnapshotLimits;
import io.quorate.replica.snapshot.SnapshotMessage;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Three members of which one comes back when the others' journals do not reach back to it. */
class SnapshotReplicaTest {

    private static final long TAIL_BYTES = 20_000;

    private static Engine engine(NodeId self, RecoveredState recovered) {
        var random = new SplittableRandom(self.hashCode());
        RaftConfig.Bounds usual = RaftConfig.defaults().bounds();
        // Little is kept in memory, so that who lags is served from the journal.
        var bounds =
                new RaftConfig.Bounds(
                        usual.inflightMessagesMax(),
                        usual.inflightBytesMax(),
                        usual.appendBytesMax(),
                        usual.entryBytesMax(),
                        usual.unappliedBytesMax(),
                        usual.unappliedEntriesMax(),
                        usual.applyingBytesMax(),
                        4_000,
                        usual.readsWaitingMax(),
                        usual.readRoundsMax());
        RaftConfig config = RaftConfigs.withBounds(RaftConfig.defaults(), bounds);
        return new RaftEngine(config, self, recovered, random, EngineValues.memory());
    }

    static SnapshotLimits snapshots(long bytesPerSecond) {
        return new SnapshotLimits(
                1_000,
                4,
                bytesPerSecond,
                TimeUnit.MILLISECONDS.toNanos(500),
                TimeUnit.MILLISECONDS.toNanos(200),
                TimeUnit.SECONDS.toNanos(2),
                TimeUnit.SECONDS.toNanos(10),
                TimeUnit.SECONDS.toNanos(60),
                3);
    }

    static ReplicaCluster cluster(long bytesPerSecond) {
        ReplicaLimits limits = ReplicaContract.flushingAt(5_000);
        return new ReplicaCluster(
                3,
                TestLimits.with(limits, TAIL_BYTES, snapshots(bytesPerSecond)),
                SnapshotReplicaTest::engine);
    }

    /** A follower stops; the others write until their journals leave it behind. */
    static ReplicaMember leaveBehind(ReplicaCluster cluster) {
        cluster.putUntilDone("first", "of all");
        cluster.settle();
        ReplicaMember gone = follower(cluster);
        gone.crash();
        write(cluster, "a", 600);
        cluster.runUntil(
                "journals that do not reach back",
                () ->
                        cluster.members().stream()
                                .filter(ReplicaMember::isUp)
                                .allMatch(member -> member.releasedIndex() > 100));
        return gone;
    }

    private static ReplicaMember follower(ReplicaCluster cluster) {
        ReplicaMember leader = cluster.leader();
        return cluster.members().stream().filter(member -> member != leader).findFirst().get();
    }

    static void write(ReplicaCluster cluster, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            cluster.put(cluster.leader(), prefix + i, "v".repeat(100));
            if (i % 20 == 19) cluster.step();
        }
        cluster.putUntilDone(prefix, "last");
    }

    static long installed(ReplicaMember member) {
        return member.snapshotEvents().stream()
                .filter(event -> event instanceof SnapshotEvent.Installed)
                .count();
    }

    static void assertEqualStates(ReplicaCluster cluster, String... keys) {
        cluster.settle();
        for (ReplicaMember member : cluster.members()) {
            for (String key : keys) {
                assertEquals(cluster.leader().get(key), member.get(key), member.id() + ", " + key);
            }
            assertEquals(cluster.leader().status().revision(), member.status().revision());
        }
    }

    @Test
    void aMemberThatTheJournalsLeftBehindIsFilledByASnapshot() {
        ReplicaCluster cluster = cluster(10_000_000);
        ReplicaMember late = leaveBehind(cluster);
        late.start();
        cluster.putUntilDone("then", "on");
        assertEqualStates(cluster, "first", "a0", "a599", "a", "then");
        assertEquals(1, installed(late));
        cluster.run(5);
        assertTrue(late.journalFirstIndex() > 100, "its log begins behind the snapshot");
    }

    /** Pitfalls 71 and 73: the view is of one moment, and the log goes on from there. */
    @Test
    void writesGoOnWhileASnapshotIsSentAndInstalled() {
        ReplicaCluster cluster = cluster(100_000);
        ReplicaMember late = leaveBehind(cluster);
        late.start();
        int written = 0;
        while (installed(late) == 0) {
            cluster.putUntilDone("b" + written, "v".repeat(100));
            written++;
            assertTrue(written < 5_000, "it is never installed");
        }
        assertTrue(written > 50, "only " + written + " writes while it came");
        assertEqualStates(cluster, "first", "a599", "b0", "b" + (written - 1));
        assertEquals(1, installed(late));
    }

    /** Pitfall 74: the rate is kept, and heartbeats are not held up by what is sent. */
    @Test
    void aSnapshotIsSentAtTheRateThatIsSet() {
        ReplicaCluster cluster = cluster(20_000);
        ReplicaMember late = leaveBehind(cluster);
        long term = cluster.leader().status().engine().round();
        late.start();
        cluster.runUntil("an offer", () -> !late.snapshotEvents().isEmpty());
        var began = (SnapshotEvent.ReceivingBegan) late.snapshotEvents().getFirst();
        int millis = 0;
        for (; installed(late) == 0; millis++) cluster.step();
        long least = began.bytes() * 1_000 / 20_000;
        assertTrue(millis > least * 9 / 10, millis + " ms, at least " + least);
        assertTrue(millis < least * 2, millis + " ms, at least " + least);
        assertEquals(term, cluster.leader().status().engine().round());
    }

    /** Pitfall 70: data received before a restart is not requested again. */
    @Test
    void aTransferResumesAfterARestartOfTheReceiver() {
        ReplicaCluster cluster = cluster(20_000);
        ReplicaMember late = leaveBehind(cluster);
        late.start();
        cluster.runUntil("an offer", () -> !late.snapshotEvents().isEmpty());
        var began = (SnapshotEvent.ReceivingBegan) late.snapshotEvents().getFirst();
        assertEquals(0, began.bytesHeld());
        cluster.run((int) (began.bytes() * 1_000 / 20_000 * 2 / 3));
        assertEquals(0, installed(late));
        late.killProcess();
        late.start();
        cluster.runUntil("an install", () -> installed(late) > 0);
        var again =
                late.snapshotEvents().stream()
                        .filter(event -> event instanceof SnapshotEvent.ReceivingBegan)
                        .map(event -> (SnapshotEvent.ReceivingBegan) event)
                        .toList();
        assertTrue(again.size() >= 2);
        assertTrue(again.getLast().bytesHeld() > began.bytes() / 3, again::toString);
        assertEqualStates(cluster, "first", "a599");
    }

    /** Pitfall 72. */
    @Test
    void aChangeOfLeaderInTheMiddleOnlyTakesLonger() {
        ReplicaCluster cluster = cluster(20_000);
        ReplicaMember late = leaveBehind(cluster);
        late.start();
        cluster.runUntil("an offer", () -> !late.snapshotEvents().isEmpty());
        cluster.run(1_000);
        ReplicaMember first = cluster.leader();
        first.crash();
        // The receiver forms no majority with the other member until it has the state, so it only
        // waits.
        cluster.run(2_000);
        first.start();
        cluster.runUntil("an install", () -> installed(late) > 0);
        cluster.putUntilDone("then", "on");
        assertEqualStates(cluster, "first", "a599", "then");
    }

    /**
     * Pitfall 68: while it is installed, another leader's longer journal may bring entries that go
     * beyond it. They wait, since the state that they would be applied to is on its way out.
     */
    @Test
    void nothingIsAppliedWhileASnapshotIsInstalled() {
        var keeper = new NodeId("n1");
        ReplicaLimits usual = ReplicaContract.flushingAt(5_000);
        var cluster =
                new ReplicaCluster(
                        3,
                        id ->
                                TestLimits.with(
                                        usual,
                                        id.equals(keeper) ? 1 << 20 : TAIL_BYTES,
                                        snapshots(1 << 20)),
                        SnapshotReplicaTest::engine);
        ReplicaMember longTail = cluster.members().getFirst();
        letAnotherLeadThan(longTail, cluster);
        ReplicaMember late =
                cluster.members().stream()
                        .filter(member -> member != longTail && member != cluster.leader())
                        .findFirst()
                        .orElseThrow();
        late.crash();
        write(cluster, "a", 600);
        cluster.runUntil("a short journal", () -> cluster.leader().releasedIndex() > 100);
        late.start();
        late.holdInstalls();
        cluster.runUntil("an install", late::isInstallHeld);
        long appliedBefore = late.status().appliedIndex();

        ReplicaMember shortTail = cluster.leader();
        shortTail.crash();
        cluster.runUntil("another leader", () -> leads(longTail));
        write(cluster, "b", 50);
        long last = longTail.status().engine().commitIndex();
        cluster.runUntil("all", () -> late.status().engine().commitIndex() >= last);
        assertEquals(appliedBefore, late.status().appliedIndex());

        late.releaseStateWork();
        cluster.runUntil("an install", () -> installed(late) > 0);
        shortTail.start();
        assertEqualStates(cluster, "first", "a0", "a599", "b0", "b");
    }

    private static void letAnotherLeadThan(ReplicaMember member, ReplicaCluster cluster) {
        cluster.putUntilDone("first", "of all");
        while (leads(member)) {
            member.crash();
            cluster.putUntilDone("first", "of all");
            member.start();
        }
        cluster.settle();
    }

    private static boolean leads(ReplicaMember member) {
        return member.status().engine().role() == EngineStatus.Role.LEADER;
    }

    /** The messages of a transfer may be lost, doubled and come in any order. */
    @Test
    void aTransferSurvivesALossyNetwork() {
        for (long seed = 0; seed < 8; seed++) {
            var random = new SplittableRandom(seed);
            ReplicaCluster cluster = cluster(10_000_000);
            ReplicaMember late = leaveBehind(cluster);
            cluster.disturb(message ->
                    message instanceof SnapshotMessage
                            ? switch (random.nextInt(10)) {
                                case 0, 1 -> ReplicaCluster.Fate.LOST;
                                case 2 -> ReplicaCluster.Fate.TWICE;
                                case 3, 4 -> ReplicaCluster.Fate.LATE;
                                default -> ReplicaCluster.Fate.IN_TIME;
                            }
                            : ReplicaCluster.Fate.IN_TIME);
            late.start();
            cluster.runUntil("an install with seed " + seed, () -> installed(late) > 0);
            assertEqualStates(cluster, "first", "a0", "a599");
        }
    }

    /** A flipped bit on the way, behind the connection's own checksums. */
    @Test
    void aCorruptChunkIsRejected() {
        ReplicaCluster cluster = cluster(10_000_000);
        ReplicaMember late = leaveBehind(cluster);
        int[] chunks = {0};
        cluster.disturb(message ->
                message instanceof SnapshotMessage.Chunk && ++chunks[0] % 3 == 0
                        ? ReplicaCluster.Fate.DAMAGED
                        : ReplicaCluster.Fate.IN_TIME);
        late.start();
        cluster.runUntil("an install", () -> installed(late) > 0);
        assertEqualStates(cluster, "first", "a599");
    }

    @Test
    void aReceiverWhoseDiskIsFullIsFilledOnceItIsNot() {
        ReplicaCluster cluster = cluster(10_000_000);
        ReplicaMember late = leaveBehind(cluster);
        late.states().fill(true);
        late.start();
        cluster.run(5_000);
        assertEquals(0, installed(late));
        assertTrue(
                late.snapshotEvents().stream()
                        .anyMatch(event -> event instanceof SnapshotEvent.NotInstalled));
        late.states().fill(false);
        cluster.runUntil("an install", () -> installed(late) > 0);
        assertEqualStates(cluster, "first", "a599");
    }

    @Test
    void aLeaderWithoutSpaceForASnapshotKeepsServing() {
        ReplicaCluster cluster = cluster(10_000_000);
        ReplicaMember late = leaveBehind(cluster);
        cluster.leader().states().fill(true);
        late.start();
        cluster.run(3_000);
        cluster.putUntilDone("then", "on");
        assertEquals(0, installed(late));
        cluster.leader().states().fill(false);
        cluster.runUntil("an install", () -> installed(late) > 0);
        assertEqualStates(cluster, "first", "a599", "then");
    }

    /** Each of the three is left behind in turn, and in the end all lose power. */
    @Test
    void whatWasAcknowledgedIsOnEveryMemberAfterManySnapshots() {
        ReplicaCluster cluster = cluster(10_000_000);
        cluster.leader();
        for (int round = 0; round < 6; round++) {
            ReplicaMember gone = cluster.members().get(round % 3);
            gone.crash();
            write(cluster, "r" + round + "-", 500);
            gone.start();
            cluster.settle();
        }
        cluster.members().forEach(ReplicaMember::crash);
        cluster.members().forEach(ReplicaMember::start);
        cluster.putUntilDone("after", "all");
        assertEqualStates(cluster, "r0-", "r1-", "r2-", "r3-", "r4-", "r5-", "r0-499", "after");
        assertFalse(
                cluster.members().stream().allMatch(member -> installed(member) == 0),
                "nobody was ever left behind");
        assertEquals(Optional.of("last"), cluster.leader().get("r5-"));
    }
}
