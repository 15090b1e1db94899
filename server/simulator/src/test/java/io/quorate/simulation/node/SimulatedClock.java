package io.quorate.simulation.node;

/**
 * A node's monotonic clock: it starts anywhere, runs at a rate of its own, may jump forward and
 * never goes back. It may stop while its machine is suspended.
 */
public final class SimulatedClock {

    private long global;
    private long local;
    private double rate = 1;
    private boolean isStopped;

    SimulatedClock(long startsAt) {
        local = startsAt;
    }

    /** What the clock shows at a moment of the run. */
    long at(long globalNanos) {
        if (isStopped) return local;
        return local + (long) ((globalNanos - global) * rate);
    }

    /** How much of the run's time a stretch of this clock's time is. */
    long globalNanos(long localNanos) {
        return (long) (localNanos / rate);
    }

    /** Runs at another rate from a moment on. */
    public void rate(long globalNanos, double next) {
        settle(globalNanos);
        rate = next;
    }

    /** Jumps forward. */
    public void jump(long globalNanos, long byNanos) {
        settle(globalNanos);
        local += byNanos;
    }

    /** Stands still until the machine runs again. */
    public void stop(long globalNanos) {
        settle(globalNanos);
        isStopped = true;
    }

    /** The machine runs again. */
    void woken(long globalNanos) {
        settle(globalNanos);
        isStopped = false;
    }

    private void settle(long globalNanos) {
        local = at(globalNanos);
        global = globalNanos;
    }
}
