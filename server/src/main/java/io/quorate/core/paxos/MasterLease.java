package io.quorate.core.paxos;

import io.quorate.core.paxos.PaxosMessage.Accepted;

/**
 * A leader's lease (the master lease of "Paxos Made Live"). While enough acceptors have promised to ignore other
 * proposers, reads need no messages. The leader counts each promise from before it asked for it,
 * less the drift that two clocks may have.
 */
final class MasterLease {

    /** Responses to older read rounds than the last so many extend no lease. */
    private static final int ROUNDS_MAX = 64;

    private final Seat seat;
    private final Peers peers;
    private final long[] beganAtNanos = new long[ROUNDS_MAX];
    private long lastRound;
    private boolean isOn;

    MasterLease(Seat seat, Peers peers) {
        this.seat = seat;
        this.peers = peers;
        isOn = seat.config.leaseNanos() > 0;
    }

    /** A transferee may begin its ballot at any later time, and acceptors do not ignore it. */
    void giveUp() {
        isOn = false;
    }

    boolean needsRound() {
        return isOn
                && (lastRound == 0 || seat.hasCome(seat.beatAfter(beganAtNanos[place(lastRound)])));
    }

    void roundBegins(long round) {
        lastRound = round;
        beganAtNanos[place(round)] = seat.nowNanos();
    }

    void answered(Peer peer, Accepted answer) {
        long round = answer.readRound();
        if (round <= Math.max(0, lastRound - ROUNDS_MAX) || round > lastRound) return;
        long granted = Math.clamp(answer.leaseNanos(), 0, seat.config.leaseNanos());
        long counted =
                granted * (100 - PaxosConfig.DRIFT_PERCENT) / (100 + PaxosConfig.DRIFT_PERCENT);
        peer.grantsLeaseUntil(beganAtNanos[place(round)] + counted);
    }

    /** It is counted anew each time, by the members of that moment. */
    boolean isHeld() {
        return isOn && peers.blockElections(Peer::grantsLease);
    }

    private static int place(long round) {
        return (int) (round % ROUNDS_MAX);
    }
}
