package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RingValues;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** One seed: clients under faults, then healing, equal rows, and rest. */
final class RingSimulation {

    private static final long FAULTY_MILLIS = 12_000;
    private static final long CONVERGENCE_MILLIS = 10_000;
    static final long IDLE_MILLIS = 40_000;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final int CLIENTS = 3;

    private final Timeline time;
    private final RingCluster cluster;
    private final CausalOracle oracle;
    private final Map<String, Long> tally;

    private RingSimulation(long seed, Map<String, Long> tally) {
        this.time = new Timeline(seed);
        this.tally = tally;
        int copies = time.any(List.of(1, 2, 3, 3, 3, 3, 4, 5));
        int majority = RingSettings.majority(copies);
        var conflict =
                time.oneIn(4)
                        ? RingSettings.Conflict.LAST_WRITER_WINS
                        : RingSettings.Conflict.SIBLINGS;
        cluster =
                new RingCluster(
                        time,
                        copies + time.random.nextInt(3),
                        new RingSettings(copies, majority, majority, conflict),
                        limits(time, RingLimits.defaults()));
        cluster.fsyncMillis = time.any(List.of(1, 5, 40));
        for (RingNode node : cluster.nodes)
            node.wallAheadMillis = time.random.nextInt(-1, 2) * HOUR_MILLIS;
        if (time.oneIn(4)) {
            cluster.memory =
                    () ->
                            new RingMemory(
                                    BudgetShare.of(1_500),
                                    BudgetShare.of(8_000),
                                    BudgetShare.of(1 << 20));
            cluster.nodes.forEach(RingNode::restart);
        }
        oracle = new CausalOracle(cluster);
        oracle.delayMillisMax = 205;
        cluster.observer = oracle;
    }

    /** Each is sometimes so small that a run reaches it. */
    static RingLimits limits(Timeline time, RingLimits usual) {
        return new RingLimits(
                time.oneIn(2) ? 2 : usual.pageRows(),
                time.oneIn(4) ? 400 : usual.pageBytes(),
                time.oneIn(4) ? 4 : usual.gapsMax(),
                time.oneIn(4) ? 60 : usual.changesBytesMax(),
                time.oneIn(4) ? 500 : usual.hintBytesMax(),
                time.oneIn(2) ? 3_000 : usual.flushBytes());
    }

    /**
     * Runs a seed, and returns a hash of all that was sent.
     *
     * @param tally counts what happened
     */
    static long run(long seed, Map<String, Long> tally) {
        try {
            return seed >= RingFeatureSimulation.SEEDS_FROM
                    ? new RingFeatureSimulation(seed, tally).run()
                    : new RingSimulation(seed, tally).run();
        } catch (AssertionError | InvariantViolation | RuntimeException failed) {
            throw new AssertionError(
                    "seed " + seed + ": " + failed + "; " + RingCampaign.replay(seed), failed);
        }
    }

    private long run() {
        time.trace(() -> cluster.ring.settings() + " " + cluster.limits);
        Consumer<String> count = what -> tally.merge(what, 1L, Long::sum);
        var load =
                new RingClient.Load(
                        () -> time.millis() < FAULTY_MILLIS,
                        2_500,
                        cluster.members,
                        OptionalInt.empty());
        for (int i = 0; i < CLIENTS; i++)
            new RingClient(cluster, oracle, count, load).beginSession();
        new BackupClient(cluster, oracle, count, load).scheduleNext();
        var faults = new RingFaults(cluster, oracle, count);
        faults.begin();
        passWhileQuorumsMeet(FAULTY_MILLIS);
        faults.heal();
        if (oracle.hasCorruption) exposeCorruption(cluster);
        passWhileQuorumsMeet(CONVERGENCE_MILLIS);
        oracle.requireConverged();
        time.advance(IDLE_MILLIS);
        oracle.requireConverged();
        requireIdle(cluster, tally);
        return cluster.hash;
    }

    private void passWhileQuorumsMeet(long millis) {
        time.advance(millis, () -> QuorumOverlapCheck.requireOfEveryRead(cluster, oracle));
    }

    /** A corrupt row that nobody reads would wait hours for its scrub. A range passes the cache. */
    static void exposeCorruption(RingCluster cluster) {
        cluster.time.advance(CONVERGENCE_MILLIS);
        var alone = RingValues.options(OptionalInt.of(1), 0, RingSession.NONE);
        for (RingNode replica : cluster.replicas()) {
            for (Bytes key : CausalOracle.KEYS) {
                replica.call(
                        new RingRequest.Range(
                                key, Bytes.EMPTY, 1, RingRequest.RepairMode.BACKGROUND, alone),
                        _ -> {});
            }
        }
    }

    static void requireIdle(RingCluster cluster, Map<String, Long> tally) {
        assertTrue(cluster.ring.matchesVoters(cluster.members), cluster.ring::toString);
        for (RingNode replica : cluster.replicas()) {
            assertEquals(ReplicaCondition.SERVING, replica.status().condition());
            assertEquals(List.of(), replica.leftovers(), replica::toString);
        }
        List<RingNode> members = cluster.members.stream().map(cluster::node).toList();
        members.forEach(member -> member.turns = 0);
        cluster.time.advance(IDLE_MILLIS);
        for (RingNode member : members) {
            assertTrue(member.turns <= 1, () -> member + " does not rest");
            assertEquals(0, member.openCalls());
            assertEquals(0, member.status().hintBytes());
            assertFalse(member.disk.hasHole());
            assertTrue(
                    member.losses > 0 || member.count(RingStatus.Count.LOSSES) == 0,
                    "a false alarm");
            member.status()
                    .counts()
                    .forEach((what, count) -> tally.merge(what.name(), count, Long::sum));
        }
    }
}
