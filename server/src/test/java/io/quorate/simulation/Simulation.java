package io.quorate.simulation;

import io.quorate.core.engine.EngineKind;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * One seed: the {@link Run} of a cluster, and sometimes that of another, restored from its backup.
 */
public final class Simulation {

    private Simulation() {}

    /**
     * Runs a seed.
     *
     * @param counts what it adds to
     * @return the hash of all that happened
     * @throws SeedFailed if something that must hold does not
     */
    static long run(EngineKind engine, long seed, Counts counts) throws SeedFailed {
        return run(seed, Plan.of(engine, seed), counts, Trace.silent());
    }

    /**
     * Runs a seed and tells what happens, event by event.
     *
     * @throws SeedFailed if something that must hold does not
     */
    static long tell(EngineKind engine, long seed, Counts counts, Consumer<String> lines)
            throws SeedFailed {
        return run(seed, Plan.of(engine, seed), counts, Trace.told(lines));
    }

    /** Runs a seed by a changed plan, and returns the violation that the checks found. */
    static Optional<String> violation(long seed, UnaryOperator<Plan> change) {
        try {
            run(seed, change.apply(Plan.of(EngineKind.RAFT, seed)), new Counts(), Trace.silent());
            return Optional.empty();
        } catch (SeedFailed seen) {
            return Optional.of(seen.getMessage());
        }
    }

    private static long run(long seed, Plan plan, Counts counts, Trace trace) throws SeedFailed {
        var first = new Run(plan, trace, counts);
        Run current = first;
        try {
            first.live();
            if (first.backup().isPresent()) {
                current = new Run(plan.afterRestore(), trace, counts);
                current.restore(first);
                current.live();
            }
        } catch (RuntimeException | Error broken) {
            throw new SeedFailed(seed, current.world().nowNanos(), broken);
        }
        first.count();
        return trace.hash();
    }
}
