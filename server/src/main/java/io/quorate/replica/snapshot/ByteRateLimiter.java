package io.quorate.replica.snapshot;

import io.quorate.core.Alarm;

/**
 * A token bucket that limits bytes per second. Unused bytes count for a tenth of a second, so that
 * no burst follows a pause. A single request may use more than is left, and the next one then waits
 * until that is made up for.
 *
 * <p>Groups may share a rate. Each waits only for what all had spent at its own last request, so
 * they take turns. One loop owns them all, but any thread may make {@link #another}.
 */
public final class ByteRateLimiter {

    private static final class Bucket {
        private final long bytesPerSecond;
        private final long burstMax;
        private long earned;
        private long spent;
        private long refilledNanos;
        private boolean hasBegun;

        Bucket(long bytesPerSecond, long burstBytesMin) {
            this.bytesPerSecond = bytesPerSecond;
            this.burstMax = Math.max(burstBytesMin, bytesPerSecond / 10);
            this.earned = burstBytesMin;
        }
    }

    private final Bucket bucket;
    private long awaited;

    /**
     * An unused rate.
     *
     * @param burstBytesMin what may always be used at once after a long pause
     */
    public ByteRateLimiter(long bytesPerSecond, long burstBytesMin) {
        this(new Bucket(bytesPerSecond, burstBytesMin));
    }

    private ByteRateLimiter(Bucket bucket) {
        this.bucket = bucket;
    }

    /** The same rate, for another group. */
    public ByteRateLimiter another() {
        return new ByteRateLimiter(bucket);
    }

    /** Starts the clock, unless it runs already. */
    public void begin(long nowNanos) {
        if (!bucket.hasBegun) bucket.refilledNanos = nowNanos;
        bucket.hasBegun = true;
    }

    /** Adds the bytes for the time since the last call. */
    public void refill(long nowNanos) {
        double more = (nowNanos - bucket.refilledNanos) / 1e9 * bucket.bytesPerSecond;
        if (more < 1) return;
        bucket.refilledNanos = nowNanos;
        bucket.earned += Math.min((long) more, bucket.spent + bucket.burstMax - bucket.earned);
    }

    /** Whether nothing may be used now. */
    public boolean isExhausted() {
        return bucket.earned <= awaited;
    }

    /** Sets the alarm to a time at which {@link #refill} leaves something to use. */
    public void arm(Alarm alarm) {
        long owedMillis = (long) ((1 + awaited - bucket.earned) * 1e3 / bucket.bytesPerSecond) + 1;
        alarm.at(bucket.refilledNanos + owedMillis * 1_000_000);
    }

    /** Uses this many bytes. */
    public void spend(long bytes) {
        bucket.spent += bytes;
        awaited = bucket.spent;
    }
}
