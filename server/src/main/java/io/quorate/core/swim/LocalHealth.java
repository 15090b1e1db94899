package io.quorate.core.swim;

/**
 * The local health multiplier (Lifeguard, IV.A): a higher score means that this member is slower. A
 * slow member misses acks that were sent in time, so it waits longer for them.
 */
final class LocalHealth {

    private static final int SCORE_MAX = 8;

    private final SwimTiming timing;
    private int score;

    LocalHealth(SwimTiming timing) {
        this.timing = timing;
    }

    void worsen() {
        score = Math.min(score + 1, SCORE_MAX);
    }

    void improve() {
        score = Math.max(score - 1, 0);
    }

    int score() {
        return score;
    }

    /** The timeout of a probe. */
    long timeoutNanos() {
        return timing.periodNanos() * (score + 1);
    }
}
