package io.quorate.replica.node;

/**
 * How much longer than the election timeout a node waits before it takes silence for a failure. A
 * node that is itself delayed cannot tell a slow peer from a dead one, and elections on a busy
 * machine only add to its load. So the slack grows with the node's own delays and with elections
 * that do not last, and halves again in quiet times. Leases and closed connections do not heed it.
 */
final class TimeoutSlack {

    /** A failure without a closed connection is found at most so much later. */
    static final long NANOS_MAX = 2_000_000_000;

    /** Shorter delays are ordinary: a collection, or a full batch. */
    static final long DELAY_NANOS_MIN = 100_000_000;

    /** The peers' delays add to the node's own, and an idle node notices only a part of these. */
    private static final int DELAYS_PER_SLACK = 4;

    /** A timeout that comes sooner after the last one shows that its election has failed. */
    static final long SHORT_TERM_NANOS = 10_000_000_000L;

    /** What the first failed election adds. Each further one doubles the slack. */
    static final long BACKOFF_NANOS_MIN = 250_000_000;

    /** The elections of many groups within this time have one cause, and count once. */
    private static final long BACKOFF_PAUSE_NANOS = 1_000_000_000;

    static final long HALF_LIFE_NANOS = 15_000_000_000L;

    /** The shortest delay that is a pause. Without the slack, it would end a leadership. */
    private static final long PAUSE_NANOS_MIN = 300_000_000;

    private long pauses;
    private long nanos;
    private long sinceNanos;
    private long nextBackoffNanos = Long.MIN_VALUE;

    /** The slack at this time. */
    long at(long nowNanos) {
        while (nanos > 0 && nowNanos - sinceNanos >= HALF_LIFE_NANOS) {
            nanos = nanos / 2 < DELAY_NANOS_MIN ? 0 : nanos / 2;
            sinceNanos += HALF_LIFE_NANOS;
        }
        return nanos;
    }

    /** The node could not do what was due for this long. */
    void delayed(long nowNanos, long delayNanos) {
        if (delayNanos >= PAUSE_NANOS_MIN) pauses++;
        if (delayNanos >= DELAY_NANOS_MIN)
            raise(nowNanos, DELAYS_PER_SLACK * Math.min(delayNanos, NANOS_MAX));
    }

    /** How often the node has paused. */
    long pauses() {
        return pauses;
    }

    /** A group has timed out again, in a later term, this long after the last time. */
    void termEnded(long nowNanos, long lengthNanos) {
        if (lengthNanos >= SHORT_TERM_NANOS || nowNanos < nextBackoffNanos) return;
        nextBackoffNanos = nowNanos + BACKOFF_PAUSE_NANOS;
        raise(nowNanos, Math.max(BACKOFF_NANOS_MIN, 2 * at(nowNanos)));
    }

    private void raise(long nowNanos, long wantedNanos) {
        if (wantedNanos < at(nowNanos)) return;
        nanos = Math.min(wantedNanos, NANOS_MAX);
        sinceNanos = nowNanos;
    }
}
