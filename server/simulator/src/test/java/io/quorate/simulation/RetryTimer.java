package io.quorate.simulation;

import io.quorate.simulation.world.World;

/** Lets a waiting phase repeat its request at most once in a period of simulated time. */
final class RetryTimer {

    private final World world;
    private final long periodNanos;
    private long dueNanos;

    RetryTimer(World world, long periodNanos) {
        this.world = world;
        this.periodNanos = periodNanos;
    }

    /** Whether the request may be sent now. If so, the next period begins. */
    boolean tryAcquire() {
        if (world.nowNanos() < dueNanos) return false;
        dueNanos = world.nowNanos() + periodNanos;
        return true;
    }
}
