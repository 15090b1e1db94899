package io.quorate.core;

/**
 * Computes a state machine's next timer deadline: the earliest that its parts request. Times are
 * monotonic nanoseconds with an arbitrary zero, so only their differences are compared.
 */
public final class Alarm {

    /** The delay if no deadline is set: one hour, which avoids a special value for "never". */
    public static final long SLEEP_NANOS_MAX = 3_600_000_000_000L;

    private final long nowNanos;
    private long sleepNanos = SLEEP_NANOS_MAX;

    public Alarm(long nowNanos) {
        this.nowNanos = nowNanos;
    }

    /**
     * The first multiple of a period after a time. Aligning periodic work to these multiples lets
     * many state machines share one wake-up and one packet.
     */
    public static long nextMultiple(long afterNanos, long periodNanos) {
        return afterNanos - Math.floorMod(afterNanos, periodNanos) + periodNanos;
    }

    public long nowNanos() {
        return nowNanos;
    }

    /** Requests a wake-up at this time, or at once if the time has passed. */
    public void at(long nanos) {
        after(nanos - nowNanos);
    }

    /** Requests a wake-up at this time, but only if the time is in the future. */
    public void ifAhead(long nanos) {
        if (nanos - nowNanos > 0) at(nanos);
    }

    public void after(long delayNanos) {
        sleepNanos = Math.clamp(delayNanos, 0, sleepNanos);
    }

    public void atOnce() {
        sleepNanos = 0;
    }

    /** The earliest requested wake-up time. A time in the past is returned as now. */
    public long nanos() {
        return nowNanos + sleepNanos;
    }
}
