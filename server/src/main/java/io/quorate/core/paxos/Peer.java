package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.paxos.PaxosMessage.Accept;
import io.quorate.core.paxos.PaxosMessage.Accepted;

/** What a leader knows of another member, and what it has sent it, in one ballot. */
final class Peer {

    /** After this time, an idle member is notified that more slots are chosen. */
    private static final long NOTICE_NANOS = 5_000_000;

    final NodeId id;
    final Flights flights;
    private final Seat seat;
    private long heardAtNanos;
    private long pollsUntilNanos;
    private long learned;
    private long kept;
    private long confirmedRound;
    private long leaseEndNanos;
    private long toldAtNanos;
    private long toldLearned = -1;
    private long toldRound;

    /** What was chosen at a time. When the member has learned it, the next goal is set. */
    private long goal;

    private long goalSetNanos;
    private boolean hasReachedGoal;
    private boolean wasLate;

    Peer(Seat seat, NodeId id, long chosen) {
        this.seat = seat;
        this.id = id;
        flights = new Flights(seat, id);
        heardAtNanos = seat.nowNanos();
        pollsUntilNanos = seat.nowNanos();
        leaseEndNanos = seat.nowNanos();
        goalSetNanos = seat.nowNanos();
        goal = chosen;
    }

    long learned() {
        return learned;
    }

    long kept() {
        return kept;
    }

    long confirmedRound() {
        return confirmedRound;
    }

    boolean isHeard() {
        return seat.isRecent(heardAtNanos);
    }

    /** It has asked for a ballot. Without a leader it will ask again within two timeouts. */
    void polled() {
        pollsUntilNanos = seat.inTimeouts(2);
    }

    boolean isPolling() {
        return !seat.hasCome(pollsUntilNanos);
    }

    /**
     * Whether it learns what is chosen within a timeout, so that as a voter it would delay nobody.
     */
    boolean keepsUp() {
        return hasReachedGoal && !lags();
    }

    /** Whether it is known to take longer. A new leader does not know that of anybody. */
    boolean lags() {
        return wasLate || !seat.isRecent(goalSetNanos);
    }

    boolean grantsLease() {
        return !seat.hasCome(leaseEndNanos);
    }

    void grantsLeaseUntil(long nanos) {
        if (nanos - leaseEndNanos > 0) leaseEndNanos = nanos;
    }

    void heard() {
        heardAtNanos = seat.nowNanos();
    }

    void answered(Accepted answer, long chosen) {
        heard();
        learned = Math.max(learned, answer.learned());
        kept = Math.max(kept, answer.kept());
        if (answer.readRound() <= toldRound)
            confirmedRound = Math.max(confirmedRound, answer.readRound());
        flights.answered(answer);
        if (learned < goal) return;
        hasReachedGoal = true;
        wasLate = !seat.isRecent(goalSetNanos);
        goal = chosen;
        goalSetNanos = seat.nowNanos();
    }

    void tell(Accept message) {
        seat.send(id, message);
        toldAtNanos = seat.nowNanos();
        toldLearned = message.learned();
        toldRound = message.readRound();
    }

    /** A new read round and a new membership are sent at once. */
    boolean isHeartbeatDue(Learner learner, long readRound) {
        return toldRound < readRound
                || toldLearned < learner.configuration().slot()
                || seat.hasCome(seat.beatAfter(toldAtNanos))
                || (toldLearned < learner.learned() && seat.hasCome(toldAtNanos + NOTICE_NANOS));
    }

    void arm(Alarm alarm, long chosen) {

        alarm.ifAhead(heardAtNanos + seat.config.timeoutNanos());
        if (toldLearned < chosen) alarm.at(toldAtNanos + NOTICE_NANOS);
    }
}
