package io.quorate.core;

/**
 * The finalizer of SplitMix64 (Steele, Lea and Flood, 2014). Lease ids and the digests of rings
 * depend on its results, so they must never change.
 */
public final class SplitMix64 {

    private SplitMix64() {}

    /** Hashes a number, so that consecutive inputs scatter. No two inputs collide. */
    public static long mix(long number) {
        long mixed = (number ^ (number >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
