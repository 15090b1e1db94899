package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.command.DigestVerdict;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.store.Store;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.digest.DigestLimits;
import io.quorate.replica.snapshot.SnapshotEvent;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Optional;

/**
 * Two members of three differ, and the third needs a snapshot. Whoever sends it wins, so only the
 * operator may say who does.
 */
@Tag("slow")
final class DivergenceResolverTest {

    private static final DigestLimits COMPARING = new DigestLimits(200_000_000, 0, 0);

    private ReplicaCluster cluster;
    private ReplicaMember right;
    private ReplicaMember wrong;
    private ReplicaMember behind;

    private void found(EngineKind kind) {
        ReplicaLimits limits =
                TestLimits.with(
                        ReplicaContract.flushingAt(5_000),
                        20_000,
                        SnapshotReplicaTest.snapshots(200_000),
                        COMPARING);
        cluster = new ReplicaCluster(3, limits, HealthyLeaderTest.engines(kind));
    }

    /** Whole segments go, and the restarts leave nothing in memory to catch up from. */
    private void leaveOneBehind() {
        behind = SnapshotReplicaTest.leaveBehind(cluster);
        for (int i = 0; i < 100; i++) cluster.putUntilDone("large" + i, "v".repeat(8_000));
        cluster.run(500);
        for (ReplicaMember member : cluster.members()) {
            if (member == behind) continue;
            member.killProcess();
            member.start();
        }
        cluster.putUntilDone("last", "of all");
        right = cluster.leader();
        wrong =
                cluster.members().stream()
                        .filter(member -> member != right && member != behind)
                        .findFirst()
                        .orElseThrow();
    }

    private void divide() {
        wrong.flushStore();
        CorruptionReplicaTest.goWrong(wrong);
        cluster.runUntil("a division", () -> right.isDivided() && wrong.isDivided());
    }

    private void divergeWithOneBehind(EngineKind kind) {
        found(kind);
        cluster.upgradeVersion();
        leaveOneBehind();
        divide();
        behind.start();
    }

    private DigestVerdict verdict() {
        return CorruptionReplicaTest.compare(cluster, cluster.leader()).verdict();
    }

    private void assertNothingEndsIt() {
        cluster.run(15_000);
        assertEquals(0, SnapshotReplicaTest.installed(behind));
        assertInstanceOf(DigestVerdict.Diverged.class, verdict());
    }

    private void choose(ReplicaMember member) {
        RecordedChange record = HealthyLeaderTest.transfer(cluster, Optional.of(member.id()));
        assertTrue(record.isDone(), () -> "refused: " + record.failure());
    }

    private static boolean hasOffered(ReplicaMember member) {
        return member.snapshotEvents().stream()
                .anyMatch(event -> event instanceof SnapshotEvent.SendingBegan);
    }

    private void assertTheRightStateStays() {
        cluster.runUntil("the end of the division", wrong::hasBeenReplaced);
        cluster.putUntilDone("after", "it");
        assertFalse(right.hasBeenReplaced());
        assertFalse(hasOffered(wrong));
    }

    @ParameterizedTest
    @EnumSource
    void aDivisionEndsOnFullDisks(EngineKind kind) {
        divergeWithOneBehind(kind);
        for (ReplicaMember member : cluster.members()) {
            member.liveStore().leaveFree(Store.DELETES_FREE_BYTES_MIN);
            member.post(new ReplicaInput.JournalSpace(false));
        }
        choose(right);
        cluster.runUntil("the end of the division", wrong::hasBeenReplaced);
        assertFalse(right.hasBeenReplaced());
    }

    @ParameterizedTest
    @EnumSource
    void aVoterThatLagsGetsNoSnapshotUntilTheOperatorHasChosen(EngineKind kind) {
        divergeWithOneBehind(kind);
        assertNothingEndsIt();
        assertTrue(HealthyLeaderTest.transfer(cluster, Optional.empty()).isDone());
        assertNothingEndsIt();
        choose(right);
        assertTheRightStateStays();
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotThatBeganBeforeTheVerdictStops(EngineKind kind) {
        found(kind);
        cluster.upgradeVersion();
        leaveOneBehind();
        behind.start();
        cluster.runUntil("a transfer", () -> behind.status().inFlight().receiving().isPresent());
        divide();
        assertNothingEndsIt();
    }

    @ParameterizedTest
    @EnumSource
    void theChoiceSurvivesALeadershipTransferAndARestart(EngineKind kind) {
        found(kind);
        cluster.upgradeVersion();
        leaveOneBehind();
        divide();
        choose(right);
        right.post(new ReplicaInput.Drain());
        assertTrue(HealthyLeaderTest.transfer(cluster, Optional.empty()).isDone());
        right.killProcess();
        behind.start();
        cluster.run(10_000);
        right.start();
        assertTheRightStateStays();
    }

    /** The choice cannot be committed before the member that lags has the chosen state. */
    @ParameterizedTest
    @EnumSource
    void aChoiceWorksIfTheQuorumNeedsTheVoterThatLags(EngineKind kind) {
        divergeWithOneBehind(kind);
        wrong.killProcess();
        cluster.run(15_000);
        assertEquals(0, SnapshotReplicaTest.installed(behind));

        cluster.runUntil("a leader", () -> right.status().engine().leads());
        right.post(new ReplicaInput.Transfer(Optional.of(right.id()), new RecordedChange()));

        cluster.runUntil("the end of the division", () -> !right.isDivided());
        cluster.putUntilDone("after", "it");
    }

    @Test
    void aChoiceEndsWithItsDivergence() {
        divergeWithOneBehind(EngineKind.RAFT);
        choose(right);
        assertTheRightStateStays();
        choose(wrong);
        cluster.run(10_000);
        assertEquals(wrong, cluster.leader());
    }

    @Test
    void belowVersionFourAVoterThatLagsGetsNoSnapshotEither() {
        found(EngineKind.RAFT);
        leaveOneBehind();
        divide();
        behind.start();
        assertNothingEndsIt();
    }
}
