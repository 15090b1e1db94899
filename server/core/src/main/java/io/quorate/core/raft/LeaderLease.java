package io.quorate.core.raft;

import io.quorate.core.engine.ReadRounds;
import io.quorate.core.vote.Quorums.Purpose;

/**
 * The leader's lease (thesis 6.4.1). While a quorum has promised to elect nobody, reads need no
 * round of confirmation. This depends on clocks that run at nearly the same rate.
 *
 * <p>Each follower says in its responses for how long it will elect nobody. The leader counts this
 * time from the beginning of the round that the follower acknowledges, which is before the message
 * left. It subtracts the possible drift of the two clocks ({@link RaftConfig#DRIFT_PERCENT}). A
 * follower that runs without leases promises nothing and does not count, so members need not have
 * the same setting.
 */
final class LeaderLease implements ReadRounds.Lease {

    /** How many heartbeat rounds' start times are kept. Older rounds cannot extend the lease. */
    private static final int ROUNDS_MAX = 64;

    private final RaftState state;
    private final Replication replication;
    private final LeadershipTransfer transfer;
    private final long[] beganAtNanos = new long[ROUNDS_MAX];
    private long lastRound;

    LeaderLease(RaftState state, Replication replication, LeadershipTransfer transfer) {
        this.state = state;
        this.replication = replication;
        this.transfer = transfer;
    }

    /** Resets the lease when this node becomes leader. */
    void begin() {
        lastRound = 0;
    }

    @Override
    public boolean isRoundDue() {
        if (!state.config.isLeaseOn()) return false;
        return lastRound == 0 || state.isHeartbeatDueSince(beganAtNanos[slot(lastRound)]);
    }

    @Override
    public void roundBegins(long round) {
        lastRound = round;
        beganAtNanos[slot(round)] = state.nowNanos();
    }

    private static int slot(long round) {
        return (int) (round % ROUNDS_MAX);
    }

    /**
     * Extends the leader's lease. In its response to this heartbeat round, the follower has
     * promised not to vote for {@code promiseNanos}.
     */
    void promised(Progress follower, long round, long promiseNanos) {
        if (promiseNanos <= 0 || round <= 0 || round > lastRound) return;
        if (lastRound - round >= ROUNDS_MAX) return;
        long bounded = Math.min(promiseNanos, state.config.electionTimeoutNanos());
        long counted =
                bounded * (100 - RaftConfig.DRIFT_PERCENT) / (100 + RaftConfig.DRIFT_PERCENT);
        follower.extendPromise(beganAtNanos[slot(round)] + counted);
    }

    /**
     * Whether this leader holds its lease, so that no other node can lead now. A node that was sent
     * TimeoutNow may be elected even though the followers promised to elect nobody. So after
     * sending TimeoutNow, the leader has no lease for the rest of the term.
     */
    @Override
    public boolean isHeld() {
        return state.config.isLeaseOn()
                && !transfer.isUnderWay()
                && !transfer.sentTimeoutNowIn(state.currentTerm())
                && replication.isQuorumWithSelf(
                        Purpose.READ,
                        follower -> follower.promisedUntilNanos() - state.nowNanos() > 0);
    }
}
