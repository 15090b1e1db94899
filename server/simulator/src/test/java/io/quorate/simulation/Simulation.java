package io.quorate.simulation;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Trace;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * One seed: the {@link ClusterRun} of a cluster, and sometimes that of another, restored from its
 * backup.
 */
public final class Simulation {

    private Simulation() {}

    /**
     * Runs a seed.
     *
     * @param counts what it adds to
     * @return the hash of all that happened
     * @throws SeedFailure if something that must hold does not
     */
    static long run(EngineKind engine, long seed, CoverageCounts counts) throws SeedFailure {
        return run(seed, RunPlan.of(engine, seed), counts, Trace.silent());
    }

    /**
     * Runs a seed and tells what happens, event by event.
     *
     * @throws SeedFailure if something that must hold does not
     */
    static long tell(EngineKind engine, long seed, CoverageCounts counts, Consumer<String> lines)
            throws SeedFailure {
        return run(seed, RunPlan.of(engine, seed), counts, Trace.printing(lines));
    }

    /** Runs a seed by a changed plan, and returns the violation that the checks found. */
    public static Optional<String> violation(long seed, UnaryOperator<RunPlan> change) {
        try {
            run(
                    seed,
                    change.apply(RunPlan.of(EngineKind.RAFT, seed)),
                    new CoverageCounts(),
                    Trace.silent());
            return Optional.empty();
        } catch (SeedFailure seen) {
            return Optional.of(seen.getMessage());
        }
    }

    private static long run(long seed, RunPlan plan, CoverageCounts counts, Trace trace)
            throws SeedFailure {
        var first = new ClusterRun(plan, trace, counts);
        ClusterRun current = first;
        try {
            first.live();
            if (first.backup().isPresent()) {
                current = new ClusterRun(plan.afterRestore(), trace, counts);
                current.restore(first);
                current.live();
            }
        } catch (RuntimeException | Error broken) {
            throw new SeedFailure(seed, current.world().nowNanos(), broken);
        }
        first.count();
        return trace.hash();
    }
}
