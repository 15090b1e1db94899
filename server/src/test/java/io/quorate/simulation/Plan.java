package io.quorate.simulation;

import io.quorate.client.core.Guarantee;
import io.quorate.core.engine.EngineKind;

import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The plan of one run, derived from its seed.
 *
 * @param engine that of group 1. Under Paxos, the other groups have either engine
 * @param backupAtOperation when the operator takes a backup, to restore it after the run
 * @param switchedOff guarantees that sessions are promised, but do not ask for
 */
record Plan(
        EngineKind engine,
        Randomness randomness,
        Swarm swarm,
        Suspensions.Kind suspensions,
        OptionalInt backupAtOperation,
        Set<Guarantee> switchedOff) {

    /** One seed of this many restores a backup. That doubles its cost. */
    private static final int SEEDS_A_RESTORE = 10;

    /** One seed of this many has two to five groups. */
    private static final int SEEDS_A_GROUPED = 3;

    static Plan of(EngineKind engine, long seed) {
        var randomness = new Randomness(seed);
        int groups = seed % SEEDS_A_GROUPED == 0 ? randomness.of("groups").nextInt(2, 6) : 1;
        Swarm swarm = Swarm.draw(randomness.of("swarm"), groups);
        SplittableRandom random = randomness.of("plan");
        OptionalInt backup =
                random.nextInt(SEEDS_A_RESTORE) == 0
                        ? OptionalInt.of(random.nextInt(swarm.operationsMin()))
                        : OptionalInt.empty();
        return new Plan(
                engine, randomness, swarm, Suspensions.Kind.draw(random, swarm), backup, Set.of());
    }

    /** The restored cluster has the same settings and kinds of faults, but other luck. */
    Plan afterRestore() {
        var other = new Randomness(randomness.of("restored").nextLong());
        return new Plan(engine, other, swarm, suspensions, OptionalInt.empty(), switchedOff);
    }

    /** A control: one run whose sessions do not ask for a guarantee. */
    Plan without(Guarantee guarantee) {
        return new Plan(
                engine, randomness, swarm, suspensions, OptionalInt.empty(), Set.of(guarantee));
    }

    /** A control: one run with suspensions of this kind. */
    Plan with(Suspensions.Kind kind) {
        return new Plan(engine, randomness, swarm, kind, OptionalInt.empty(), switchedOff);
    }

    /** The lowest rate of a node's clock that the checks excuse. */
    double slowestClock() {
        return suspensions == Suspensions.Kind.CLOCKS_STOP ? 0 : swarm.clocks().slowest();
    }
}
