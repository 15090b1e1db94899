package io.quorate.core.swim;

/**
 * How much this member doubts itself (Lifeguard, IV.A). A slow member misses answers that were sent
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

    /** How long an answer may take. */
    long patienceNanos() {
        return pace.periodNanos() * (slowness + 1);
    }
}
