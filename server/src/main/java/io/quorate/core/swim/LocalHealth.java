package io.quorate.core.swim;

/**
 * The local health multiplier (Lifeguard, IV.A): a higher score means that this member is slower. A slow member misses acks that were sent
 * in time, so it waits longer for them.
 */
final class LocalHealth {

    private static final int SLOWNESS_MAX = 8;

    private final Pace pace;
    private int slowness;

    LocalHealth(Pace pace) {
        this.pace = pace;
    }

    void worsen() {
        slowness = Math.min(slowness + 1, SLOWNESS_MAX);
    }

    void improve() {
        slowness = Math.max(slowness - 1, 0);
    }

    int slowness() {
        return slowness;
    }

    /** The timeout of a probe. */
    long patienceNanos() {
        return pace.periodNanos() * (slowness + 1);
    }
}
