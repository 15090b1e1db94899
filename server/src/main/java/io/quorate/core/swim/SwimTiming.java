package io.quorate.core.swim;

/**
 * The times of the protocol, which all follow from one.
 *
 * @param periodNanos from one probe to the next; at least four round trips
 */
record SwimTiming(long periodNanos) {

    private static final int SUSPICION_PERIODS_MIN = 4;
    private static final int SUSPICION_PERIODS_MAX = 24;
    private static final int GRACE_PERIODS = 10;

    /** How long nobody accuses a member that was never heard of: links take a while to open. */
    long graceNanos() {
        return GRACE_PERIODS * periodNanos;
    }

    /** A tick that is later than this shows that the process was paused. */
    long lateNanosMax() {
        return periodNanos / 2;
    }

    /**
     * How long a suspect has to refute. It shrinks with the logarithm of the accusers (Lifeguard,
     * IV.B), and grows with that of the members, as the time does in which gossip spreads.
     */
    long suspicionNanos(int accusers, int members) {
        int enough = Math.clamp(members - 1, 2, MemberUpdate.ACCUSERS_MAX);
        double certainty = StrictMath.log(Math.min(accusers, enough)) / StrictMath.log(enough);
        double periods =
                SUSPICION_PERIODS_MAX - certainty * (SUSPICION_PERIODS_MAX - SUSPICION_PERIODS_MIN);
        return (long) (periods * Math.max(1, StrictMath.log10(members)) * periodNanos);
    }
}
