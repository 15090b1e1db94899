package io.quorate.auth.limit;

import java.util.concurrent.TimeUnit;

/**
 * A token bucket whose burst is one second's worth. It may go into debt, so a request of any size
 * passes, and the next one waits longer. Not thread-safe: callers must hold a lock.
 */
final class Rate {

    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The longest that the token bucket may need to refill. Watch responses take tokens even from
     * an empty bucket, and are never delayed, so without this cap the debt could grow without end.
     */
    private static final long DEBT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final double nanosPerUnit;

    /** The time at which the token bucket will be full again. */
    private long fullNanos;

    /** A {@code perSecond} of 0 means no limit. */
    Rate(long perSecond, long nowNanos) {
        this.nanosPerUnit = perSecond == 0 ? 0 : (double) BURST_NANOS / perSecond;
        this.fullNanos = nowNanos;
    }

    /** How long until the bucket has a token; 0 if it has one now. */
    long waitNanos(long nowNanos) {
        return Math.max(0, fullNanos - nowNanos - BURST_NANOS + 1);
    }

    void take(long units, long nowNanos) {
        double debt = Math.max(0, fullNanos - nowNanos) + Math.ceil(units * nanosPerUnit);
        fullNanos = nowNanos + (long) Math.min(debt, (double) DEBT_NANOS_MAX);
    }
}
