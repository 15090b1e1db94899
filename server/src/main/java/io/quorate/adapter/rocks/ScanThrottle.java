package io.quorate.adapter.rocks;

/**
 * Enforces pauses between the passes of {@link GarbageScan} over one column family, so that they
 * use little CPU. For one thread at a time.
 */
final class ScanThrottle {

    /** The minimum pause between two scans for garbage. */
    private static final long PAUSE_NANOS_MIN = 5_000_000_000L;

    /** The pause after a scan is at least this multiple of the time that the scan spent working. */
    private static final int PAUSE_FACTOR = 30;

    /**
     * Used instead of {@link #PAUSE_FACTOR} while rows are steadily overwritten. Scans can be rarer
     * then, because RocksDB compacts by itself.
     */
    private static final int PAUSE_FACTOR_OF_OVERWRITES = 300;

    /** After this long without a put, the throttle assumes that overwrites have stopped. */
    private static final long LULL_NANOS_MAX = 5_000_000_000L;

    /** The pause before a pass that will probably free little. */
    private static final long RARE_PAUSE_NANOS = 600_000_000_000L;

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

    /** Adds one step's duration to the working time of the current scan. */
    void worked(long begunNanos, long nowNanos) {
        endedNanos = nowNanos;
        workedNanos += nowNanos - begunNanos;
    }

    /** Records the time of the latest puts, which may have left overwritten rows as garbage. */
    void overwritten(long nowNanos) {
        overwrittenNanos = nowNanos;
    }

    /** Whether enough time has passed since the last scan to begin one for deleted rows. */
    boolean allowsPass(long nowNanos) {
        return hasPaused(nowNanos, PAUSE_FACTOR);
    }

    /**
     * Whether a pass that is known to free much may begin. It gets only the shortest pause, or a
     * slow disk would let garbage grow faster than it is freed.
     */
    boolean allowsUrgentPass(long nowNanos) {
        return hasPaused(nowNanos, 0);
    }

    boolean allowsRarePass(long nowNanos) {
        return nowNanos - endedNanos >= RARE_PAUSE_NANOS && allowsPass(nowNanos);
    }

    /** Whether enough time has passed since the last scan to begin one for overwritten rows. */
    boolean allowsPassForOverwrites(long nowNanos) {
        boolean goOn = nowNanos - overwrittenNanos < LULL_NANOS_MAX;
        return hasPaused(nowNanos, goOn ? PAUSE_FACTOR_OF_OVERWRITES : PAUSE_FACTOR);
    }

    private boolean hasPaused(long nowNanos, int factor) {
        return nowNanos - endedNanos >= Math.max(PAUSE_NANOS_MIN, factor * workedNanos);
    }
}
