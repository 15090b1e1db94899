package io.quorate.core.raft;

/**
 * The promise behind leader leases: the longest time for which this server may have promised to
 * elect nobody. It is made durable beside term and vote before the first such promise. So after a
 * restart the server keeps its promises, whatever its settings are now. This costs one write for
 * each new setting, and none for each promise.
 */
final class LeasePromise {

    private final long earlierNanos;
    private final long ownNanos;
    private long startedAtNanos;

    /**
     * @param earlierNanos the longest promise that may have been made before this start
     * @param ownNanos the length of promises from now on; 0 for none
     */
    LeasePromise(long earlierNanos, long ownNanos) {
        this.earlierNanos = earlierNanos;
        this.ownNanos = ownNanos;
    }

    void begin(long nowNanos) {
        startedAtNanos = nowNanos;
    }

    /** Whether the configured promise is longer than the persisted one. */
    boolean isLonger() {
        return ownNanos > earlierNanos;
    }

    /** Whether a promise from before this start may still hold. */
    boolean binds(long nowNanos) {
        return nowNanos - startedAtNanos < earlierNanos;
    }

    long bindsUntilNanos() {
        return startedAtNanos + earlierNanos;
    }

    /** The promise duration to persist, which the server must wait out after a restart. */
    long longestNanos(long nowNanos) {
        return binds(nowNanos) ? Math.max(earlierNanos, ownNanos) : ownNanos;
    }
}
