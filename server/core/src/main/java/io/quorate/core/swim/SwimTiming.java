package io.quorate.core.swim;

/**
 * SWIM's timeouts. They derive from the protocol period and from this member's local health score
 * (Lifeguard, IV.A). A higher score means that this member is slow. A slow member misses acks that
 * were sent in time, so it waits longer for them.
 */
final class SwimTiming {

    private static final int SUSPICION_PERIODS_MIN = 4;
    private static final int SUSPICION_PERIODS_MAX = 24;
    private static final int GRACE_PERIODS = 10;
    private static final int HEALTH_SCORE_MAX = 8;

    /** The time between two probes; at least four round trips. */
    final long periodNanos;

    private int healthScore;

    SwimTiming(long periodNanos) {
        this.periodNanos = periodNanos;
    }

    void worsenHealth() {
        healthScore = Math.min(healthScore + 1, HEALTH_SCORE_MAX);
    }

    void improveHealth() {
        healthScore = Math.max(healthScore - 1, 0);
    }

    int healthScore() {
        return healthScore;
    }

    long probeTimeoutNanos() {
        return periodNanos * (healthScore + 1);
    }

    /** How long a member that was never heard from may take to connect before it is suspected. */
    long graceNanos() {
        return GRACE_PERIODS * periodNanos;
    }

    /** How late a tick may be before the process counts as having been paused. */
    long lateNanosMax() {
        return periodNanos / 2;
    }

    /**
     * How long a member stays suspected before it is declared dead. The time shrinks with the
     * logarithm of the number of accusers (Lifeguard, IV.B). It grows with the logarithm of the
     * number of members, as does the time that gossip needs to spread.
     */
    long suspicionNanos(int accusers, int members) {
        int enough = Math.clamp(members - 1, 2, MemberUpdate.ACCUSERS_MAX);
        double certainty = StrictMath.log(Math.min(accusers, enough)) / StrictMath.log(enough);
        double periods =
                SUSPICION_PERIODS_MAX - certainty * (SUSPICION_PERIODS_MAX - SUSPICION_PERIODS_MIN);
        return (long) (periods * Math.max(1, StrictMath.log10(members)) * periodNanos);
    }
}
