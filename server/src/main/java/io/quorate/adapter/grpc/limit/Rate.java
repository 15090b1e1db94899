package io.quorate.adapter.grpc.limit;

import java.util.concurrent.TimeUnit;

/**
 * A token bucket that holds a second's worth. It may be overdrawn, so a request of any size gets
 * its turn, and the next one waits the longer. Its owner guards it against other threads.
 */
final class Rate {

    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A watch is never slowed, so its debt could grow without end. */
    private static final long DEBT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final double nanosPerUnit;

    /** When the bucket is full again. */
    private long fullNanos;

    /**
     * @param perSecond 0 for no limit
     */
    Rate(long perSecond, long nowNanos) {
        this.nanosPerUnit = perSecond == 0 ? 0 : (double) BURST_NANOS / perSecond;
        this.fullNanos = nowNanos;
    }

    /** How long until something is in the bucket; 0 if it is now. */
    long waitNanos(long nowNanos) {
        return Math.max(0, fullNanos - nowNanos - BURST_NANOS + 1);
    }

    void take(long units, long nowNanos) {
        double debt = Math.max(0, fullNanos - nowNanos) + Math.ceil(units * nanosPerUnit);
        fullNanos = nowNanos + (long) Math.min(debt, (double) DEBT_NANOS_MAX);
    }
}
