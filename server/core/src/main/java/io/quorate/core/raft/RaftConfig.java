package io.quorate.core.raft;

import java.util.concurrent.TimeUnit;

/**
 * Times and limits of a Raft engine. Times are in nanoseconds.
 *
 * @param electionTimeoutNanos T: a follower waits for its leader between T and 2 T, at random; a
 *     leader that hears from no quorum for T steps down; a server that has heard from a leader
 *     gives no vote for T
 * @param heartbeatNanos the heartbeat interval. Heartbeats are sent at its multiples on the node's
 *     clock
 * @param bounds limits on what the engine holds and sends
 * @param readLease whether a leader serves reads under a lease, and a follower promises it one
 */
public record RaftConfig(
        long electionTimeoutNanos, long heartbeatNanos, Bounds bounds, ReadLease readLease) {

    /** Whether linearizable reads may depend on the members' clocks. */
    public enum ReadLease {
        /** No leader lease: each linearizable read waits until a quorum confirms the leader. */
        OFF,
        /** Leader lease: reads need no heartbeat round while a quorum has promised not to vote. */
        ON
    }

    /**
     * Limits on what an engine holds and sends.
     *
     * @param inflightMessagesMax non-empty AppendEntries messages in flight to one follower
     * @param inflightBytesMax bytes in flight to one follower; a single message is always allowed
     * @param appendBytesMax bytes of one AppendEntries; a single entry is always allowed
     * @param entryBytesMax bytes of one command; less than the transport's largest message
     * @param unappliedBytesMax bytes that the leader has proposed and not applied. Above this
     *     limit, the leader refuses proposals
     * @param unappliedEntriesMax the same, counted in entries
     * @param applyingBytesMax bytes passed to the state machine and not yet applied. Above this
     *     limit, a follower accepts no more entries, which slows the leader down
     * @param cacheBytesMax bytes of applied entries that are kept in memory for followers
     * @param readsWaitingMax read requests, local or from peers, that wait for a read index
     * @param readRoundsMax ReadIndex heartbeat rounds in flight; further reads wait for a new round
     */
    public record Bounds(
            int inflightMessagesMax,
            int inflightBytesMax,
            int appendBytesMax,
            int entryBytesMax,
            long unappliedBytesMax,
            long unappliedEntriesMax,
            long applyingBytesMax,
            long cacheBytesMax,
            int readsWaitingMax,
            int readRoundsMax) {

        /** Throws {@code IllegalArgumentException} if a limit is too small for Raft to work. */
        public Bounds {
            require(inflightMessagesMax > 0 && inflightBytesMax > 0, "a window has room");
            require(appendBytesMax > 0 && entryBytesMax > 0, "a message has room");
            require(unappliedBytesMax > 0 && unappliedEntriesMax > 0, "a leader takes proposals");
            require(applyingBytesMax > 0 && cacheBytesMax >= 0, "memory bounds are not negative");
            require(readsWaitingMax > 0 && readRoundsMax > 0, "reads have room");
        }
    }

    /**
     * The assumed limit on clock drift: how many percent too fast or too slow a member's monotonic
     * clock may run. Real clocks drift by less than a tenth of a percent. Leases are safe up to
     * this limit. Reads without leases are safe with any clocks.
     */
    public static final int DRIFT_PERCENT = 5;

    /**
     * The largest accepted jump in the term. With an election every 300 ms, a real cluster would
     * need 40 years to get that far.
     */
    public static final long TERM_JUMP_MAX = 1L << 32;

    private static final int MIB = 1 << 20;

    /** Throws {@code IllegalArgumentException} if an interval or timeout is out of range. */
    public RaftConfig {
        require(heartbeatNanos > 0, "the heartbeat interval is positive");
        require(
                electionTimeoutNanos >= 2 * heartbeatNanos
                        && electionTimeoutNanos <= TimeUnit.HOURS.toNanos(1),
                "the election timeout is at least two heartbeats and at most an hour");
    }

    /** The defaults, for a cluster in one local network. */
    public static RaftConfig defaults() {
        return new RaftConfig(
                TimeUnit.MILLISECONDS.toNanos(300),
                TimeUnit.MILLISECONDS.toNanos(50),
                new Bounds(
                        512, 8 * MIB, MIB, 3 * MIB, 32L * MIB, 100_000, 64L * MIB, 16L * MIB,
                        16_384, 8),
                ReadLease.OFF);
    }

    /** A copy with another election timeout and heartbeat interval. */
    public RaftConfig withTimes(long electionTimeout, long heartbeat) {
        return new RaftConfig(electionTimeout, heartbeat, bounds, readLease);
    }

    public RaftConfig with(ReadLease lease) {
        return new RaftConfig(electionTimeoutNanos, heartbeatNanos, bounds, lease);
    }

    boolean isLeaseOn() {
        return readLease == ReadLease.ON;
    }

    private static void require(boolean holds, String rule) {
        if (!holds) throw new IllegalArgumentException(rule);
    }
}
