package io.quorate.replica.digest;

import io.quorate.core.Alarm;

import java.util.function.BooleanSupplier;

/** Lets an action happen at most once a period. The first time, it may happen at once. */
final class OncePerPeriod {

    private final long periodNanos;
    private boolean hasHappened;
    private long lastNanos;

    OncePerPeriod(long periodNanos) {
        this.periodNanos = periodNanos;
    }

    /** Whether the action may run now. If so, the next period begins. */
    boolean tryAcquire(long nowNanos) {
        if (isWithinPeriod(nowNanos)) return false;
        hasHappened = true;
        lastNanos = nowNanos;
        return true;
    }

    /** Lets the next action happen at once, without waiting for the period to end. */
    void reset() {
        hasHappened = false;
    }

    /**
     * Sets the timer to when the action may next run. While the action is throttled, the timer is
     * set even if the action has nothing to do: one needless wake-up is cheaper than calling {@code
     * isWanted} in every event loop iteration.
     */
    void arm(Alarm alarm, BooleanSupplier isWanted) {
        if (isWithinPeriod(alarm.nowNanos())) alarm.at(lastNanos + periodNanos);
        else if (isWanted.getAsBoolean()) alarm.atOnce();
    }

    private boolean isWithinPeriod(long nowNanos) {
        return hasHappened && nowNanos - lastNanos < periodNanos;
    }
}
