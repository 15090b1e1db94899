package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.RingLimits;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/**
 * One seed with times to live, counters or sets, alterations, and a wrong clock. It has two rounds
 * of faults, so that the second meets closed gaps and finished alterations.
 */
final class RingFeatureSimulation {

    /** The first seed of this kind. Lower ones are those of {@link RingSimulation} alone. */
    static final long SEEDS_FROM = 1_000_000;

    private static final long FAULTY_MILLIS = 9_000;
    private static final long BETWEEN_MILLIS = 12_000;
    private static final long ALTERATION_MILLIS_MAX = 90_000;
    private static final long CONVERGENCE_MILLIS = 25_000;

    /** The check of all quorums costs more than an event, and a write takes more events. */
    private static final int EVENTS_PER_CHECK = 8;

    private final Timeline time;
    private final RingCluster cluster;
    private final CausalOracle oracle;
    private final Map<String, Long> tally;
    private final RingFeatures features;
    private final boolean alters;
    private RingSettings wanted;
    private long events;

    RingFeatureSimulation(long seed, Map<String, Long> tally) {
        this.time = new Timeline(seed);
        this.tally = tally;
        int copies = time.any(List.of(1, 2, 3, 3, 3, 4, 5));
        int majority = RingSettings.majority(copies);
        wanted =
                new RingSettings(
                        copies,
                        majority,
                        majority,
                        time.any(List.of(RingSettings.Conflict.values())));
        cluster =
                new RingCluster(
                        time,
                        copies + time.random.nextInt(3),
                        wanted,
                        RingSimulation.limits(time, RingLimits.defaults()));
        cluster.fsyncMillis = time.any(List.of(1, 5, 40));
        oracle = new CausalOracle(cluster);
        oracle.delayMillisMax = 205;
        features = new RingFeatures(cluster, oracle, this::count);
        features.setClocks();
        cluster.nodes.forEach(RingNode::restart);
        alters = !time.oneIn(3);
        if (!cluster.hasDataType()) cluster.observer = oracle;
    }

    private void count(String what) {
        tally.merge(what, 1L, Long::sum);
    }

    /** Returns a hash of all that was sent. */
    long run() {
        time.trace(() -> wanted + " " + cluster.limits);
        var faults = new RingFaults(cluster, oracle, this::count);
        strike(faults);
        pass(BETWEEN_MILLIS);
        strike(faults);

        for (long left = ALTERATION_MILLIS_MAX; cluster.ring.target().isPresent(); left -= 1_000) {
            assertTrue(left > 0, () -> "the alteration does not end: " + cluster.ring);
            pass(1_000);
        }
        assertEquals(wanted, cluster.ring.settings());
        if (oracle.hasCorruption) RingSimulation.exposeCorruption(cluster);
        pass(CONVERGENCE_MILLIS);
        requireConverged();
        time.advance(RingSimulation.IDLE_MILLIS);
        features.requireCompactAndRepaired();
        requireConverged();
        time.advance(CONVERGENCE_MILLIS);
        if (!oracle.hasCorruption) assertEquals(List.of(), features.outsidersWithRows());
        RingSimulation.requireIdle(cluster, tally);
        tally.merge("Expiry", (long) oracle.expiries, Long::sum);
        return cluster.hash;
    }

    private void strike(RingFaults faults) {
        long end = time.millis() + FAULTY_MILLIS;
        BooleanSupplier continues = () -> time.millis() < end;
        features.startClients(
                new RingClient.Load(continues, 2_500, cluster.members, OptionalInt.empty()));
        if (alters) features.scheduleAlterations(12_000, continues, this::alter);
        faults.begin();
        pass(FAULTY_MILLIS);
        faults.heal();
    }

    private void pass(long millis) {
        time.advance(
                millis,
                () -> {
                    if (!cluster.hasDataType() && ++events % EVENTS_PER_CHECK == 0)
                        QuorumOverlapCheck.requireOfEveryRead(cluster, oracle);
                });
    }

    private void alter() {
        if (!cluster.hasDirectory) return;
        Ring.Target target = features.anyTarget();
        wanted = target.settings();
        time.trace(() -> "alter to " + target);
        cluster.alter(wanted.copies(), wanted.r(), wanted.w(), target.replicas());
        count("Alteration");
    }

    private void requireConverged() {
        features.requireConverged();
        long overdue = cluster.wallMillis() - CONVERGENCE_MILLIS / 2;
        assertEquals(List.of(), features.replicasWithValuesExpiredAt(overdue), "expired values");
    }
}
