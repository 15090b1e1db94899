package io.quorate.replica.node;

/**
 * Computes the slack: extra time that is added to a node's election timeout. An overloaded node
 * cannot tell a slow peer from a dead one, and elections only add to its load. So the slack grows
 * when the node's event loop is delayed or an election fails, and otherwise halves periodically.
 * The slack affects neither leases nor the reaction to a closed connection.
 */
final class TimeoutSlack {

    /** The most time added to the election timeout, so that failures are still detected soon. */
    static final long NANOS_MAX = 2_000_000_000;

    /** The shortest event loop delay that extends the election timeout. Shorter ones are normal. */
    static final long DELAY_NANOS_MIN = 100_000_000;

    /**
     * When the event loop is delayed, the election timeout is extended by this factor times the
     * delay. The factor exceeds 1 because peers are delayed too, and because an idle node notices
     * only some of its own delays.
     */
    private static final int DELAYS_PER_SLACK = 4;

    /** If the election timeout fires twice within this time, the first election has failed. */
    static final long SHORT_TERM_NANOS = 10_000_000_000L;

    /** The extra election timeout after one failed election. Each further failure doubles it. */
    static final long BACKOFF_NANOS_MIN = 250_000_000;

    /** Failed elections of several groups within this time share a cause, and count once. */
    private static final long BACKOFF_PAUSE_NANOS = 1_000_000_000;

    static final long HALF_LIFE_NANOS = 15_000_000_000L;

    /** The shortest event loop delay that counts as a process pause: it can cause an election. */
    private static final long PAUSE_NANOS_MIN = 300_000_000;

    private long pauses;
    private long nanos;
    private long sinceNanos;
    private long nextBackoffNanos = Long.MIN_VALUE;

    /** The slack (extra election timeout) at this time. */
    long at(long nowNanos) {
        while (nanos > 0 && nowNanos - sinceNanos >= HALF_LIFE_NANOS) {
            nanos = nanos / 2 < DELAY_NANOS_MIN ? 0 : nanos / 2;
            sinceNanos += HALF_LIFE_NANOS;
        }
        return nanos;
    }

    /** Records an event loop delay, which may extend the election timeout. */
    void delayed(long nowNanos, long delayNanos) {
        if (delayNanos >= PAUSE_NANOS_MIN) pauses++;
        if (delayNanos >= DELAY_NANOS_MIN)
            raise(nowNanos, DELAYS_PER_SLACK * Math.min(delayNanos, NANOS_MAX));
    }

    /** How many process pauses were observed. */
    long pauses() {
        return pauses;
    }

    /**
     * Called when a group's election timeout fires, {@code lengthNanos} after it last fired. A
     * short interval means that the last election failed, so this lengthens the election timeout.
     */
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
