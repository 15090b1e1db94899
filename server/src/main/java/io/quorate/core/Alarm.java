package io.quorate.core;

/**
 * Computes a machine's next timer deadline: the earliest of the times that its parts name. Times
 * are nanoseconds on the machine's clock, which may begin anywhere, so only their differences are
 * compared.
 */
public final class Alarm {

    /** An alarm that nobody sets fires after an hour. So "never" needs no value of its own. */
    public static final long SLEEP_NANOS_MAX = 3_600_000_000_000L;

    private final long nowNanos;
    private long sleepNanos = SLEEP_NANOS_MAX;

    public Alarm(long nowNanos) {
        this.nowNanos = nowNanos;
    }

    /**
     * The first multiple of a period after a time. Regular work of many machines on one clock falls
     * together there, and so shares one wake-up and one packet.
     */
    public static long nextMultiple(long afterNanos, long periodNanos) {
        return afterNanos - Math.floorMod(afterNanos, periodNanos) + periodNanos;
    }

    /** The time from which delays count. */
    public long nowNanos() {
        return nowNanos;
    }

    /** There is work at this time, or at once if it has passed. */
    public void at(long nanos) {
        after(nanos - nowNanos);
    }

    /** There is work at this time, unless it has come already. */
    public void ifAhead(long nanos) {
        if (nanos - nowNanos > 0) at(nanos);
    }

    /** There is work after this delay. */
    public void after(long delayNanos) {
        sleepNanos = Math.clamp(delayNanos, 0, sleepNanos);
    }

    /** There is work now. */
    public void atOnce() {
        sleepNanos = 0;
    }

    /** When it fires: now or later. */
    public long nanos() {
        return nowNanos + sleepNanos;
    }
}
