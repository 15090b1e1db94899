package io.quorate.replica.digest;

import io.quorate.replica.snapshot.ByteRateLimiter;

/**
 * How often members compare and scrub their states.
 *
 * @param periodNanos the least time from one comparison of all members' digests to the next
 * @param scrubBytesPerSecond how fast a scrub reads the store; 0 turns scrubs off
 * @param scrubPauseNanos from the end of one scrub to the beginning of the next
 */
public record DigestLimits(long periodNanos, long scrubBytesPerSecond, long scrubPauseNanos) {

    /** No comparisons and no scrubs. */
    public static final DigestLimits NEVER = new DigestLimits(Long.MAX_VALUE, 0, 0);

    private static final long SECOND = 1_000_000_000L;

    /** Compares digests every 2 s, and pauses for 10 minutes between scrubs. */
    public static DigestLimits defaults(long scrubBytesPerSecond) {
        return new DigestLimits(2 * SECOND, scrubBytesPerSecond, 600 * SECOND);
    }

    public ByteRateLimiter newScrubRate() {
        return new ByteRateLimiter(scrubBytesPerSecond, Scrubber.STEP_BYTES);
    }

    boolean compares() {
        return periodNanos != NEVER.periodNanos;
    }
}
