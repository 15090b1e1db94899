package io.quorate.core.paxos;

import io.quorate.core.engine.ReadRounds;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;

/**
 * A leader's lease (the master lease of "Paxos Made Live"). While enough acceptors have promised to
 * ignore other proposers, reads need no messages. The leader times each promise from before it sent
 * the request, and subtracts the possible clock drift.
 */
final class LeaderLease implements ReadRounds.Lease {

    /** How many heartbeat rounds' start times are kept. Older rounds cannot extend the lease. */
    private static final int ROUNDS_MAX = 64;

    private final PaxosContext context;
    private final ProgressTracker peers;
    private final long[] beganAtNanos = new long[ROUNDS_MAX];
    private long lastRound;
    private boolean isOn;

    LeaderLease(PaxosContext context, ProgressTracker peers) {
        this.context = context;
        this.peers = peers;
        isOn = context.config.leaseNanos() > 0;
    }

    /**
     * Gives up this ballot's lease when leadership is transferred, because the transfer's target
     * may start its own ballot at any later time.
     */
    void disable() {
        isOn = false;
    }

    @Override
    public boolean isRoundDue() {
        return isOn
                && (lastRound == 0
                        || context.isDue(context.heartbeatAfter(beganAtNanos[indexOf(lastRound)])));
    }

    @Override
    public void roundBegins(long round) {
        lastRound = round;
        beganAtNanos[indexOf(round)] = context.nowNanos();
    }

    void acknowledged(Progress peer, Accepted response) {
        long round = response.readRound();
        if (round <= Math.max(0, lastRound - ROUNDS_MAX) || round > lastRound) return;
        long granted = Math.clamp(response.leaseNanos(), 0, context.config.leaseNanos());
        long counted =
                granted * (100 - PaxosConfig.DRIFT_PERCENT) / (100 + PaxosConfig.DRIFT_PERCENT);
        peer.grantsLeaseUntil(beganAtNanos[indexOf(round)] + counted);
    }

    /** Whether the lease holds now. Each call checks it against the current membership. */
    @Override
    public boolean isHeld() {
        return isOn && peers.blockElections(Progress::grantsLease);
    }

    private static int indexOf(long round) {
        return (int) (round % ROUNDS_MAX);
    }
}
