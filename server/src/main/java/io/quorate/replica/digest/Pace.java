package io.quorate.replica.digest;

import io.quorate.core.Alarm;

/** Lets something happen at most once a period. The first time it may happen at once. */
final class Pace {

    private final long periodNanos;
    private boolean hasHappened;
    private long lastNanos;

    Pace(long periodNanos) {
        this.periodNanos = periodNanos;
    }

    /** Whether it may happen now. If so, the next period begins. */
    boolean take(long nowNanos) {
        if (hasHappened && nowNanos - lastNanos < periodNanos) return false;
        hasHappened = true;
        lastNanos = nowNanos;
        return true;
    }

    /** Ends the period early. */
    void reset() {
        hasHappened = false;
    }

    /** Sets the alarm to the end of the period. */
    void arm(Alarm alarm) {
        if (hasHappened) alarm.at(lastNanos + periodNanos);
        else alarm.atOnce();
    }
}
