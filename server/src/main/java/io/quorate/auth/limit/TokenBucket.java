package io.quorate.auth.limit;

import java.util.concurrent.TimeUnit;

/**
 * A token bucket whose balance can go negative. While the balance is positive, a request of any
 * size passes, even if it takes more tokens than are left. The next request must then wait until
 * the balance is positive again. Not thread-safe.
 */
public final class TokenBucket {

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The longest time that a user's bucket needs to refill. This caps how negative the balance can
     * get. The cap is needed for watches: their responses are never delayed, so they keep taking
     * tokens from an empty bucket.
     */
    private static final long USER_REFILL_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final double nanosPerToken;

    /**
     * The bucket counts as empty while {@code fullNanos} is more than this far in the future.
     * Requests must wait while the bucket is empty. The bucket stores no token count, only {@code
     * fullNanos}.
     */
    private final long emptyNanos;

    private final long refillNanosMax;

    /** The time at which the bucket will be full again. */
    private long fullNanos;

    private TokenBucket(double nanosPerToken, long emptyNanos, long refillNanosMax, long nowNanos) {
        this.nanosPerToken = nanosPerToken;
        this.emptyNanos = emptyNanos;
        this.refillNanosMax = refillNanosMax;
        this.fullNanos = nowNanos;
    }

    /**
     * Creates a full bucket that gains {@code perSecond} tokens a second, and holds at most that
     * many. A rate of 0 means no limit.
     */
    static TokenBucket perSecond(long perSecond, long nowNanos) {
        double nanosPerToken = perSecond == 0 ? 0 : (double) SECOND_NANOS / perSecond;
        return new TokenBucket(nanosPerToken, SECOND_NANOS - 1, USER_REFILL_NANOS_MAX, nowNanos);
    }

    /** A full bucket that holds {@code burst} tokens, and gains one a second. */
    public static TokenBucket onePerSecond(int burst, long nowNanos) {
        return new TokenBucket(
                (double) SECOND_NANOS, (burst - 1) * SECOND_NANOS, Long.MAX_VALUE, nowNanos);
    }

    /** How long until the bucket has a token; 0 if it has one now. */
    public long waitNanos(long nowNanos) {
        return Math.max(0, fullNanos - nowNanos - emptyNanos);
    }

    public void take(long tokens, long nowNanos) {
        double debt = Math.max(0, fullNanos - nowNanos) + Math.ceil(tokens * nanosPerToken);
        fullNanos = nowNanos + (long) Math.min(debt, (double) refillNanosMax);
    }
}
