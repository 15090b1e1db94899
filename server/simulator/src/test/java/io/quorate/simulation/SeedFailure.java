package io.quorate.simulation;

/** Thrown when the run of a seed violates an invariant. */
public final class SeedFailure extends Exception {

    private static final long serialVersionUID = 1L;

    private final long seed;

    SeedFailure(long seed, long nowNanos, Throwable cause) {
        super("seed " + seed + " at " + nowNanos / 1_000_000 + " ms: " + cause, cause);
        this.seed = seed;
    }

    /** Which one. */
    long seed() {
        return seed;
    }
}
