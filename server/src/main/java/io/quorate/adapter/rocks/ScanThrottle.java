package io.quorate.adapter.rocks;

/**
 * Spaces the passes of {@link GarbageScan} over one family, so that they take a small part of a
 * processor. For one thread at a time.
 */
final class ScanThrottle {

    /** The least time from a pass to the next. */
    private static final long PAUSE_NANOS_MIN = 5_000_000_000L;

    /** That pause is also so many times as long as the pass has worked. */
    private static final int PAUSE_FACTOR = 30;

    /**
     * The same while overwrites go on and nothing else, because RocksDB then compacts by itself.
     */
    private static final int PAUSE_FACTOR_OF_OVERWRITES = 300;

    /** Overwrites go on through a shorter lull than this. */
    private static final long LULL_NANOS_MAX = 5_000_000_000L;

    private long workedNanos;
    private long endedNanos;
    private long overwrittenNanos;

    ScanThrottle(long nowNanos) {
        this.endedNanos = nowNanos;
        this.overwrittenNanos = nowNanos - LULL_NANOS_MAX;
    }

    void passBegins() {
        workedNanos = 0;
    }

    /** A step of the pass has ended. */
    void worked(long begunNanos, long nowNanos) {
        endedNanos = nowNanos;
        workedNanos += nowNanos - begunNanos;
    }

    /** Rows were put a moment ago. */
    void overwritten(long nowNanos) {
        overwrittenNanos = nowNanos;
    }

    /** Whether a pass may begin for garbage that RocksDB may never remove. */
    boolean allowsPass(long nowNanos) {
        return hasPaused(nowNanos, PAUSE_FACTOR);
    }

    /** Whether a pass may begin that has no other reason than overwrites. */
    boolean allowsPassForOverwrites(long nowNanos) {
        boolean goOn = nowNanos - overwrittenNanos < LULL_NANOS_MAX;
        return hasPaused(nowNanos, goOn ? PAUSE_FACTOR_OF_OVERWRITES : PAUSE_FACTOR);
    }

    private boolean hasPaused(long nowNanos, int factor) {
        return nowNanos - endedNanos >= Math.max(PAUSE_NANOS_MIN, factor * workedNanos);
    }
}
