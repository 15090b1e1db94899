package io.quorate.replica.snapshot;

import io.quorate.core.Alarm;

/**
 * A token bucket that limits bytes per second. Its capacity is a tenth of a second's tokens, or a
 * given minimum, so no large burst follows a pause. One request may overdraw the bucket, and the
 * next then waits for the refill.
 *
 * <p>Several groups may share a bucket, each through its own limiter. A group waits only until the
 * bucket has earned back what it owed just after that group's last request. Later requests of other
 * groups do not prolong the wait, so the groups take turns. One event loop owns all limiters of a
 * bucket, but any thread may call {@link #another}.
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
     * Creates a limiter with its own token bucket.
     *
     * @param burstBytesMin the bucket's minimum capacity: after a long pause, at least this many
     *     bytes may pass at once
     */
    public ByteRateLimiter(long bytesPerSecond, long burstBytesMin) {
        this(new Bucket(bytesPerSecond, burstBytesMin));
    }

    private ByteRateLimiter(Bucket bucket) {
        this.bucket = bucket;
    }

    /** Returns a limiter for another group, which shares this one's bucket. */
    public ByteRateLimiter another() {
        return new ByteRateLimiter(bucket);
    }

    /** Starts the clock, unless it runs already. */
    public void begin(long nowNanos) {
        if (!bucket.hasBegun) bucket.refilledNanos = nowNanos;
        bucket.hasBegun = true;
    }

    /** Adds the tokens earned since the last call. */
    public void refill(long nowNanos) {
        double more = (nowNanos - bucket.refilledNanos) / 1e9 * bucket.bytesPerSecond;
        if (more < 1) return;
        bucket.refilledNanos = nowNanos;
        bucket.earned += Math.min((long) more, bucket.spent + bucket.burstMax - bucket.earned);
    }

    /** Whether the caller must wait for a refill. */
    public boolean isExhausted() {
        return bucket.earned <= awaited;
    }

    /** Sets the timer to when {@link #refill} will make tokens available again. */
    public void arm(Alarm alarm) {
        long owedMillis = (long) ((1 + awaited - bucket.earned) * 1e3 / bucket.bytesPerSecond) + 1;
        alarm.at(bucket.refilledNanos + owedMillis * 1_000_000);
    }

    public void spend(long bytes) {
        bucket.spent += bytes;
        awaited = bucket.spent;
    }
}
