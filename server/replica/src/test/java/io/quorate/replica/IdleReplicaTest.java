package io.quorate.replica;

import static io.quorate.replica.CorruptionReplicaTest.compare;
import static io.quorate.replica.CorruptionReplicaTest.follower;
import static io.quorate.replica.CorruptionReplicaTest.goWrong;
import static io.quorate.replica.CorruptionReplicaTest.rot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.digest.DigestLimits;
import io.quorate.replica.digest.DigestMessage;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** What a group does while nobody uses it, and what wakes it. */
final class IdleReplicaTest {

    private static final long MILLISECOND = 1_000_000;
    private static final int PERIOD_MILLIS = 200;

    private static ReplicaCluster cluster(ReplicaLimits limits, long scrubBytesPerSecond) {
        var digests =
                new DigestLimits(
                        PERIOD_MILLIS * MILLISECOND, scrubBytesPerSecond, 300 * MILLISECOND);
        return new ReplicaCluster(
                3, TestLimits.with(limits, digests), CorruptionReplicaTest::engine);
    }

    private static ReplicaCluster atRest(ReplicaCluster cluster) {
        cluster.upgradeVersion();
        cluster.putUntilDone("first", "of all");
        cluster.run(5 * PERIOD_MILLIS);
        return cluster;
    }

    private static ReplicaCluster idle() {
        return atRest(cluster(ReplicaLimits.defaults(), 0));
    }

    private static long growth(ReplicaCluster cluster, int millis, LongSupplier count) {
        long before = count.getAsLong();
        cluster.run(millis);
        return count.getAsLong() - before;
    }

    private static long entries(ReplicaCluster cluster, int millis) {
        return growth(cluster, millis, () -> cluster.leader().status().engine().lastIndex());
    }

    @Test
    void itWritesNothingAndOnlyItsLeaderWakes() {
        ReplicaCluster cluster = idle();
        assertEquals(0, entries(cluster, 1_000));
        assertEquals(0, growth(cluster, 1_000, follower(cluster)::ticks));
        assertEquals(20, growth(cluster, 1_000, cluster.leader()::ticks));
    }

    @Test
    void aLeaderThatSleepsBetweenHeartbeatsStillNoticesAPause() {
        ReplicaCluster cluster = idle();
        ReplicaMember leader = cluster.leader();
        cluster.pause(300);
        cluster.step();
        assertFalse(leader.status().engine().leads());
    }

    @Test
    void theLastVerdictIsRepeatedOnlyWhileThereIsALeader() {
        ReplicaCluster cluster = idle();
        ReplicaMember member = follower(cluster);
        assertEquals(5, growth(cluster, 5 * PERIOD_MILLIS, member::verdicts));
        cluster.disturb(_ -> ReplicaCluster.Fate.LOST);
        cluster.run(600);
        assertEquals(0, growth(cluster, 5 * PERIOD_MILLIS, member::verdicts));
    }

    /** Members of the first release cannot ask for a comparison. */
    @Test
    void beforeTheVersionRisesItComparesInEveryPeriod() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults(), 0);
        cluster.putUntilDone("first", "of all");
        assertEquals(10, entries(cluster, 10 * PERIOD_MILLIS));
    }

    @Test
    void aChangeCostsTwoComparisons() {
        ReplicaCluster cluster = idle();
        cluster.putUntilDone("second", "later");
        assertEquals(2, entries(cluster, 10 * PERIOD_MILLIS));
    }

    @Test
    void aFollowerGetsAComparisonAlthoughItsFirstRequestIsLost() {
        ReplicaCluster cluster = idle();
        long before = cluster.leader().status().appliedIndex();
        var wishes = new AtomicInteger();
        cluster.disturb(message ->
                message instanceof DigestMessage && wishes.getAndIncrement() == 0
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        assertEquals(before + 1, compare(cluster, follower(cluster)).reports().index());
    }

    @Test
    void aFollowerThatRestartsWithAnotherDigestIsReplaced() {
        ReplicaCluster cluster = idle();
        ReplicaMember wrong = follower(cluster);
        goWrong(wrong);
        cluster.runUntil("another state", wrong::hasBeenReplaced);
    }

    @Test
    void aFollowerThatFindsCorruptionIsReplacedAndTheGroupIsIdleAgain() {
        ReplicaCluster cluster = atRest(cluster(ReplicaLimits.defaults(), 1 << 20));
        ReplicaMember corrupt = follower(cluster);
        rot(corrupt);
        cluster.runUntil("another state", corrupt::hasBeenReplaced);
        cluster.run(5 * PERIOD_MILLIS);
        assertEquals(0, entries(cluster, 1_000));
    }

    private static void grant(ReplicaCluster cluster, long millis) {
        var grant = new Command.GrantLease(0, millis * MILLISECOND);
        cluster.leader()
                .post(new ReplicaInput.Write(CommandCodec.encode(grant), new RecordedWrite()));
        cluster.run((int) millis - 10);
    }

    @Test
    void aLeaseExpiresOnTimeAndNotAtTheNextHeartbeat() {
        ReplicaCluster cluster = idle();
        for (long millis : List.of(1_510L, 1_520L)) {
            grant(cluster, millis);
            assertEquals(0, entries(cluster, 10));
            assertEquals(1, entries(cluster, 1));
        }
    }

    @Test
    void aLeaderThatCannotExpireADueLeaseDoesNotSpin() {
        ReplicaCluster cluster = idle();
        grant(cluster, 1_500);
        cluster.leader().post(new ReplicaInput.JournalSpace(false));
        long ticks = growth(cluster, 110, cluster.leader()::ticks);
        assertEquals(21, (double) ticks, 2);
    }

    @Test
    void entriesBeyondATurnAreAppliedInTheNextOnes() {
        ReplicaCluster cluster =
                atRest(cluster(TestLimits.bounded(1_000, 1, 1 << 20, 1_000, 1 << 20), 0));
        ReplicaMember leader = cluster.leader();
        RecordedWrite first = cluster.put(leader, "k", "0");
        for (int i = 1; i < 88; i++) cluster.put(leader, "k", "v" + i);
        cluster.runUntil("the first eight", first::isComplete);
        assertEquals(80, growth(cluster, 10, () -> leader.status().revision()));
    }
}
