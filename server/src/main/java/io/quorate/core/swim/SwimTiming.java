package io.quorate.core.swim;

/**
 * SWIM's timeouts, which all derive from the protocol period.
 *
 * @param periodNanos the time between two probes; at least four round trips
 */
record SwimTiming(long periodNanos) {

    private static final int SUSPICION_PERIODS_MIN = 4;
    private static final int SUSPICION_PERIODS_MAX = 24;
    private static final int GRACE_PERIODS = 10;

    /** The grace period before a never-seen member is suspected: connecting takes time. */
    long graceNanos() {
        return GRACE_PERIODS * periodNanos;
    }

    /** How late a tick may be before the process counts as having been paused. */
    long lateNanosMax() {
        return periodNanos / 2;
    }

    /**
     * The suspicion timeout. It shrinks with the logarithm of the number of accusers (Lifeguard,
     * IV.B), and grows with that of the number of members, as gossip's spreading time does.
     */
    long suspicionNanos(int accusers, int members) {
        int enough = Math.clamp(members - 1, 2, MemberUpdate.ACCUSERS_MAX);
        double certainty = StrictMath.log(Math.min(accusers, enough)) / StrictMath.log(enough);
        double periods =
                SUSPICION_PERIODS_MAX - certainty * (SUSPICION_PERIODS_MAX - SUSPICION_PERIODS_MIN);
        return (long) (periods * Math.max(1, StrictMath.log10(members)) * periodNanos);
    }
}
