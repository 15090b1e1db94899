package io.quorate.core.paxos;

/**
 * Times and limits of a Paxos engine. Times are in nanoseconds.
 *
 * @param timeoutNanos the election timeout T. A node waits between T and 2 T for its leader. A
 *     leader steps down if it hears from no quorum for T. After hearing from a leader, an acceptor
 *     ignores other proposers for T
 * @param heartbeatNanos the heartbeat interval
 * @param leaseNanos the length of the leader lease; 0 for no leases. After each response to a
 *     leader, an acceptor ignores other proposers for this long, whatever happens
 */
public record PaxosConfig(long timeoutNanos, long heartbeatNanos, long leaseNanos, Bounds bounds) {

    /**
     * Limits on what a Paxos engine holds and sends. A single large value may exceed the send
     * limits.
     *
     * @param inflightMessagesMax the most messages with values in flight to one member
     * @param inflightBytesMax the most bytes in flight to one member
     * @param messageBytesMax the most bytes of values in one message
     * @param windowBytesMax the most bytes of commands that a leader has admitted but not yet
     *     applied; beyond that, it refuses commands
     * @param windowSlotsMax the same limit, counted in slots
     * @param cacheBytesMax the most bytes of chosen values kept in memory for lagging members
     * @param readsWaitingMax the most reads that may wait for their read index
     */
    public record Bounds(
            int inflightMessagesMax,
            int inflightBytesMax,
            int messageBytesMax,
            long windowBytesMax,
            long windowSlotsMax,
            long cacheBytesMax,
            int readsWaitingMax) {

        /** The default limits, for a cluster in one local network. */
        public static final Bounds DEFAULTS =
                new Bounds(512, 8 << 20, 1 << 20, 32L << 20, 100_000, 16L << 20, 16_384);

        /**
         * The most bytes of values that an acceptor holds while they are not yet chosen. A separate
         * limit of the same size covers the values that are not yet applied.
         */
        long backlogBytesMax() {
            return 2 * windowBytesMax;
        }
    }

    /** The largest clock rate error, in percent, under which leases are safe. */
    static final int DRIFT_PERCENT = 5;

    /**
     * The retransmission timeout. Values are resent if an acceptor still reports them missing this
     * long after they were sent.
     */
    static final long RETRANSMIT_NANOS = 200_000_000;

    /** The largest command, which fits into a message and into a batch of the journal. */
    static final int VALUE_BYTES_MAX = 3 << 20;

    /** How many slots beyond its commit index a node accepts. Bounds the work of phase 1. */
    static final int AHEAD_SLOTS_MAX = 1 << 18;

    /** Throws {@code IllegalArgumentException} for an invalid heartbeat, timeout or lease time. */
    public PaxosConfig {
        if (heartbeatNanos <= 0 || timeoutNanos < 2 * heartbeatNanos)
            throw new IllegalArgumentException("the timeout is at least two heartbeats");
        if (leaseNanos < 0 || leaseNanos > timeoutNanos)
            throw new IllegalArgumentException("a lease is no longer than the timeout");
    }
}
