package io.quorate.core.paxos;

import io.quorate.core.Alarm;

/**
 * Exponential backoff for requests that may be lost. A request's first timeout is twice as long as
 * the previous request took. Each retry doubles the timeout, so a slow link is not flooded.
 */
final class RetryBackoff {

    private static final int WAIT_HEARTBEATS_MAX = 16;

    private final PaxosContext context;
    private boolean isPending;
    private long firstSentNanos;
    private long waitNanos;
    private long dueNanos;

    RetryBackoff(PaxosContext context) {
        this.context = context;
    }

    /** Ends the pending request, so that the next may be sent at once. */
    void reset() {
        if (isPending) waitNanos = context.nowNanos() - firstSentNanos;
        isPending = false;
    }

    /** Whether a request may be sent now. If so, it is recorded as sent. */
    boolean attempt() {
        if (isPending && !context.isDue(dueNanos)) return false;
        if (!isPending) firstSentNanos = context.nowNanos();
        isPending = true;
        long heartbeat = context.config.heartbeatNanos();
        waitNanos = Math.clamp(2 * waitNanos, heartbeat, WAIT_HEARTBEATS_MAX * heartbeat);
        dueNanos = context.nowNanos() + waitNanos;
        return true;
    }

    void arm(Alarm alarm) {
        if (isPending) alarm.at(dueNanos);
        else alarm.atOnce();
    }
}
