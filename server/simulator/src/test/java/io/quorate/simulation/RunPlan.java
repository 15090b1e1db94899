package io.quorate.simulation;

import io.quorate.client.core.Guarantee;
import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.fault.SuspendFaults;
import io.quorate.simulation.world.Randomness;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/**
 * The plan of one run, derived from its seed.
 *
 * @param engine that of group 1. Under Paxos, the other groups have either engine
 * @param backupAtOperation when the operator takes a backup, to restore it after the run
 * @param switchedOff guarantees that sessions are promised, but do not ask for
 * @param hasUsers whether users come and rights change. A negative seed has them, and several
 *     groups
 * @param hasTxns whether transactions span groups. Such a run has three to five groups, and no ring
 * @param hasCaches whether clients read through caches. Such a run has one group
 * @param hasRingFeatures whether rings are altered, and have times to live, counters and sets. Such
 *     a run has up to three rings beside group 1, and no restore
 * @param standby the sites of the nodes, if there are two
 * @param placement the nodes of a run with placed groups
 */
public record RunPlan(
        EngineKind engine,
        Randomness randomness,
        SwarmConfig swarm,
        SuspendFaults.Kind suspensions,
        OptionalInt backupAtOperation,
        Set<Guarantee> switchedOff,
        boolean hasUsers,
        boolean hasTxns,
        boolean hasCaches,
        boolean hasRingFeatures,
        Optional<StandbyPlan> standby,
        Optional<PlacementPlan> placement) {

    /** The first seed with transactions across groups. */
    public static final long TXN_SEEDS_FROM = 1_000_000_000_000_000L;

    /** The first seed with caches, which has no such transactions. */
    public static final long CACHE_SEEDS_FROM = 2 * TXN_SEEDS_FROM;

    /** The first seed with two sites. Some of those have transactions across groups. */
    public static final long STANDBY_SEEDS_FROM = 3 * TXN_SEEDS_FROM;

    /** The first seed whose rings have all features. It has one site. */
    public static final long RING_SEEDS_FROM = 4 * TXN_SEEDS_FROM;

    /** The first seed with placed groups. Half of those have transactions, and the others rings. */
    public static final long PLACED_SEEDS_FROM = 5 * TXN_SEEDS_FROM;

    /** The first seed with placed groups in two sites. */
    public static final long PLACED_STANDBY_SEEDS_FROM = 6 * TXN_SEEDS_FROM;

    /** The first seed with placed groups in one site, which loses majorities and recovers. */
    public static final long RECOVERY_SEEDS_FROM = 7 * TXN_SEEDS_FROM;

    /** The first such seed that loses all replicas of one group, at a bad moment. */
    public static final long LOST_GROUP_SEEDS_FROM = 8 * TXN_SEEDS_FROM;

    /** The first seed with placed groups on as many members as a cluster may have. */
    public static final long LARGEST_SEEDS_FROM = 9 * TXN_SEEDS_FROM;

    private static final int OPERATIONS_MIN = 500;

    /** A transaction across groups takes many entries, and a hit in a cache none. */
    private static final int TXN_OPERATIONS_MIN = 100;

    /** One seed of this many restores a backup. That doubles its cost. */
    private static final int SEEDS_PER_RESTORE = 10;

    /** One seed of this many has two to five groups. */
    private static final int SEEDS_PER_GROUPED_RUN = 3;

    public static RunPlan of(EngineKind engine, long seed) {
        var randomness = new Randomness(seed);
        if (seed >= LARGEST_SEEDS_FROM)
            return withPlacedGroups(engine, randomness, PlacementPlan::withMostNodes);
        if (seed >= RECOVERY_SEEDS_FROM) return withRecovery(engine, randomness);
        if (seed >= PLACED_STANDBY_SEEDS_FROM) return withPlacedGroupsInSites(engine, randomness);
        if (seed >= PLACED_SEEDS_FROM) return withPlacedGroups(engine, randomness);
        if (seed >= RING_SEEDS_FROM) return withRingFeatures(engine, randomness);
        if (seed >= STANDBY_SEEDS_FROM) return withSites(engine, randomness);
        boolean hasUsers = seed < 0;
        boolean hasCaches = seed >= CACHE_SEEDS_FROM;
        boolean hasTxns = seed >= TXN_SEEDS_FROM && !hasCaches;
        int groups =
                hasUsers || hasTxns || (seed % SEEDS_PER_GROUPED_RUN == 0 && !hasCaches)
                        ? randomness.of("groups").nextInt(hasTxns ? 3 : 2, 6)
                        : 1;
        SwarmConfig swarm =
                SwarmConfig.draw(
                        randomness.of("swarm"),
                        groups,
                        hasTxns || hasCaches ? TXN_OPERATIONS_MIN : OPERATIONS_MIN);
        SplittableRandom random = randomness.of("plan");
        OptionalInt backup =
                random.nextInt(SEEDS_PER_RESTORE) == 0
                        ? OptionalInt.of(random.nextInt(swarm.operationsMin()))
                        : OptionalInt.empty();
        return new RunPlan(
                engine,
                randomness,
                swarm,
                SuspendFaults.Kind.draw(random, swarm),
                backup,
                Set.of(),
                hasUsers,
                hasTxns,
                hasCaches,
                false,
                Optional.empty(),
                Optional.empty());
    }

    private static RunPlan withSites(EngineKind engine, Randomness randomness) {
        SplittableRandom random = randomness.of("sites");
        boolean hasTxns = random.nextInt(8) == 0;
        int groups = hasTxns ? 3 : List.of(1, 1, 1, 2, 2, 3).get(random.nextInt(6));
        SwarmConfig drawn = SwarmConfig.draw(randomness.of("swarm"), groups, TXN_OPERATIONS_MIN);
        var suspensions = SuspendFaults.Kind.draw(random, drawn);
        StandbyPlan standby =
                StandbyPlan.draw(
                        random,
                        groups,
                        drawn.clocks().areGood() && suspensions != SuspendFaults.Kind.CLOCKS_STOP);
        return new RunPlan(
                engine,
                randomness,
                drawn.withSites(standby.voters() + standby.learners()),
                suspensions,
                OptionalInt.empty(),
                Set.of(),
                false,
                hasTxns,
                false,
                false,
                Optional.of(standby),
                Optional.empty());
    }

    private static RunPlan withRingFeatures(EngineKind engine, Randomness randomness) {
        SplittableRandom random = randomness.of("plan");
        SwarmConfig swarm =
                SwarmConfig.draw(randomness.of("swarm"), random.nextInt(3, 5), TXN_OPERATIONS_MIN);
        return new RunPlan(
                engine,
                randomness,
                swarm,
                SuspendFaults.Kind.draw(random, swarm),
                OptionalInt.empty(),
                Set.of(),
                false,
                false,
                false,
                true,
                Optional.empty(),
                Optional.empty());
    }

    private static RunPlan withPlacedGroups(EngineKind engine, Randomness randomness) {
        return withPlacedGroups(engine, randomness, UnaryOperator.identity());
    }

    private static RunPlan withPlacedGroups(
            EngineKind engine, Randomness randomness, UnaryOperator<PlacementPlan> resize) {
        SplittableRandom random = randomness.of("placement");
        SwarmConfig drawn =
                SwarmConfig.draw(randomness.of("swarm"), random.nextInt(3, 7), TXN_OPERATIONS_MIN);
        PlacementPlan placement = resize.apply(PlacementPlan.draw(random, drawn));
        OptionalInt backup =
                random.nextInt(SEEDS_PER_RESTORE) == 0
                        ? OptionalInt.of(random.nextInt(drawn.operationsMin()))
                        : OptionalInt.empty();
        return new RunPlan(
                engine,
                randomness,
                drawn.withSize(placement.nodes()),
                SuspendFaults.Kind.draw(random, drawn),
                backup,
                Set.of(),
                false,
                random.nextBoolean(),
                false,
                false,
                Optional.empty(),
                Optional.of(placement));
    }

    private static RunPlan withRecovery(EngineKind engine, Randomness randomness) {
        RunPlan placed = withPlacedGroups(engine, randomness);
        return new RunPlan(
                engine,
                randomness,
                placed.swarm,
                placed.suspensions,
                OptionalInt.empty(),
                Set.of(),
                false,
                placed.hasTxns,
                false,
                false,
                Optional.empty(),
                placed.placement.map(PlacementPlan::withRecovery));
    }

    private static RunPlan withPlacedGroupsInSites(EngineKind engine, Randomness randomness) {
        SplittableRandom random = randomness.of("placement");
        int groups = random.nextInt(3, 5);
        SwarmConfig drawn = SwarmConfig.draw(randomness.of("swarm"), groups, TXN_OPERATIONS_MIN);
        var suspensions = SuspendFaults.Kind.draw(random, drawn);
        StandbyPlan standby =
                StandbyPlan.draw(
                                random,
                                groups,
                                drawn.clocks().areGood()
                                        && suspensions != SuspendFaults.Kind.CLOCKS_STOP)
                        .withSizes(random.nextInt(3, 6), random.nextInt(3, 5));
        PlacementPlan placement =
                PlacementPlan.draw(random, drawn).withNodes(standby.voters() + standby.learners());
        return new RunPlan(
                engine,
                randomness,
                drawn.withSites(placement.nodes()).withSize(placement.nodes()),
                suspensions,
                OptionalInt.empty(),
                Set.of(),
                false,
                random.nextBoolean(),
                false,
                false,
                Optional.of(standby),
                Optional.of(placement));
    }

    /** The restored cluster has the same settings and kinds of faults, but other luck. */
    RunPlan afterRestore() {
        var other = new Randomness(randomness.of("restored").nextLong());
        return new RunPlan(
                engine,
                other,
                swarm,
                suspensions,
                OptionalInt.empty(),
                switchedOff,
                hasUsers,
                hasTxns,
                hasCaches,
                hasRingFeatures,
                standby,
                placement);
    }

    /** A control: one run whose sessions do not ask for a guarantee. */
    public RunPlan without(Guarantee guarantee) {
        return new RunPlan(
                engine,
                randomness,
                swarm,
                suspensions,
                OptionalInt.empty(),
                Set.of(guarantee),
                hasUsers,
                hasTxns,
                hasCaches,
                hasRingFeatures,
                standby,
                placement);
    }

    /** A control: one run with suspensions of this kind. */
    public RunPlan with(SuspendFaults.Kind kind) {
        return new RunPlan(
                engine,
                randomness,
                swarm,
                kind,
                OptionalInt.empty(),
                switchedOff,
                hasUsers,
                hasTxns,
                hasCaches,
                hasRingFeatures,
                standby,
                placement);
    }

    /** The lowest rate of a node's clock that the checks excuse. */
    public double slowestClock() {
        return suspensions == SuspendFaults.Kind.CLOCKS_STOP ? 0 : swarm.clocks().slowest();
    }
}
