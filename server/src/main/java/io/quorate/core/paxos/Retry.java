package io.quorate.core.paxos;

import io.quorate.core.Alarm;

/** Paces a request that may be lost. Each wait is twice the last, so a slow link is not flooded. */
final class Retry {

    private static final int DOUBLINGS_MAX = 4;

    private final Seat seat;
    private int attempts;
    private long dueNanos;

    Retry(Seat seat) {
        this.seat = seat;
    }

    /** The next request may leave at once. */
    void reset() {
        attempts = 0;
    }

    /** Whether a request may leave now. If so, it counts as sent. */
    boolean attempt() {
        if (attempts > 0 && !seat.hasCome(dueNanos)) return false;
        dueNanos = seat.nowNanos() + (seat.config.heartbeatNanos() << attempts);
        attempts = Math.min(attempts + 1, DOUBLINGS_MAX);
        return true;
    }

    void arm(Alarm alarm) {
        if (attempts == 0) alarm.atOnce();
        else alarm.at(dueNanos);
    }
}
