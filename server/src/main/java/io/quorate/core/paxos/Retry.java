package io.quorate.core.paxos;

import io.quorate.core.Alarm;

/**
 * Exponential backoff for requests that may be lost. It waits twice as long as the last one took, and twice as long
 * again after each repetition, so a slow link is not flooded.
 */
final class Retry {

    private static final int WAIT_HEARTBEATS_MAX = 16;

    private final Seat seat;
    private boolean isAsking;
    private long askedAtNanos;
    private long waitNanos;
    private long dueNanos;

    Retry(Seat seat) {
        this.seat = seat;
    }

    /** The request is over, and the next may leave at once. */
    void reset() {
        if (isAsking) waitNanos = seat.nowNanos() - askedAtNanos;
        isAsking = false;
    }

    /** Whether a request may leave now. If so, it counts as sent. */
    boolean attempt() {
        if (isAsking && !seat.hasCome(dueNanos)) return false;
        if (!isAsking) askedAtNanos = seat.nowNanos();
        isAsking = true;
        long heartbeat = seat.config.heartbeatNanos();
        waitNanos = Math.clamp(2 * waitNanos, heartbeat, WAIT_HEARTBEATS_MAX * heartbeat);
        dueNanos = seat.nowNanos() + waitNanos;
        return true;
    }

    void arm(Alarm alarm) {
        if (isAsking) alarm.at(dueNanos);
        else alarm.atOnce();
    }
}
