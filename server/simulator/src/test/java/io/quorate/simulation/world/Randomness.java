package io.quorate.simulation.world;

import java.util.SplittableRandom;

/**
 * The random generators of a seed, one for each component, so that an extra draw in one of them
 * leaves the others' draws as they are.
 */
public final class Randomness {

    public static final long FIRST_ADAPTING_SEED = 1_000_000;

    private final long seed;

    public Randomness(long seed) {
        this.seed = seed;
    }

    public long seed() {
        return seed;
    }

    /** The generator of a component, which asks for it once. */
    public SplittableRandom of(String component) {
        return new SplittableRandom(mix(seed ^ mix(component.hashCode())));
    }

    /** The generator of one of several alike components. */
    public SplittableRandom of(String component, int number) {
        return new SplittableRandom(mix(mix(seed ^ mix(component.hashCode())) + number));
    }

    /** Scatters the bits of a number (Stafford's variant 13, as in SplittableRandom). */
    public static long mix(long number) {
        long z = number + 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /** A number between two, each power of two of it as likely as any other. */
    public static long logarithmic(SplittableRandom random, long from, long to) {
        double low = StrictMath.log((double) from);
        double high = StrictMath.log((double) to);
        double drawn = low + random.nextDouble() * (high - low);
        return Math.max(from, Math.min(to, (long) StrictMath.exp(drawn)));
    }

    /** A time to wait for something that happens this often on average, at any time alike. */
    public static long exponential(SplittableRandom random, long mean) {
        return 1 + (long) (-(double) mean * StrictMath.log(1 - random.nextDouble()));
    }

    /**
     * Whether the election timeouts adapt, as on real nodes. They do in every second seed from a
     * million on. Lower seeds are recorded as the finders of planted bugs, and must keep their
     * runs.
     */
    public boolean adaptsTimeouts() {
        return seed >= FIRST_ADAPTING_SEED && seed % 2 == 0;
    }
}
