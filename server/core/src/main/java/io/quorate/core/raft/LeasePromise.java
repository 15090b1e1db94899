package io.quorate.core.raft;

/**
 * A follower's side of leader leases. To grant a lease, a follower promises to elect nobody for
 * some time. This class tracks the longest such time. The time is persisted with the term and vote
 * before the first promise, so a restarted server keeps its promises even if its settings changed.
 * This costs one write for each new setting, and none for each promise.
 */
final class LeasePromise {

    private final long earlierNanos;
    private final long ownNanos;
    private long startedAtNanos;

    /**
     * @param earlierNanos the longest lease that this node may have granted before this process
     *     started
     * @param ownNanos the duration of the leases that it grants from now on; 0 for none
     */
    LeasePromise(long earlierNanos, long ownNanos) {
        this.earlierNanos = earlierNanos;
        this.ownNanos = ownNanos;
    }

    void begin(long nowNanos) {
        startedAtNanos = nowNanos;
    }

    /** Whether the configured lease duration is longer than the persisted one. */
    boolean isLonger() {
        return ownNanos > earlierNanos;
    }

    /** Whether a leader lease that was granted before this process started may still hold. */
    boolean binds(long nowNanos) {
        return nowNanos - startedAtNanos < earlierNanos;
    }

    long bindsUntilNanos() {
        return startedAtNanos + earlierNanos;
    }

    /** The leader lease duration to persist. A restarted server does not vote for this long. */
    long longestNanos(long nowNanos) {
        return binds(nowNanos) ? Math.max(earlierNanos, ownNanos) : ownNanos;
    }
}
