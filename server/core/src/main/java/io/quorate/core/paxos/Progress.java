package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.LeadershipCheck;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;

/** A leader's record of one other member during one ballot: its state, and what it was sent. */
final class Progress {

    final NodeId id;
    final Inflight inflight;
    private final PaxosContext context;
    private long heardAtNanos;
    private long pollsUntilNanos;
    private long learned;
    private long durableLearned;
    private long confirmedRound;
    private long leaseEndNanos;
    private long sentAtNanos;
    private long sentLearned = -1;
    private long sentRound;

    /**
     * The commit index that the member must reach next. The leader measures how long this takes, to
     * tell whether the member keeps up.
     */
    private long goal;

    private long goalSetNanos;
    private boolean hasReachedGoal;
    private boolean wasLate;

    Progress(PaxosContext context, NodeId id, long chosen) {
        this.context = context;
        this.id = id;
        inflight = new Inflight(context, id);
        heardAtNanos = context.nowNanos();
        pollsUntilNanos = context.nowNanos();
        leaseEndNanos = context.nowNanos();
        goalSetNanos = context.nowNanos();
        goal = chosen;
    }

    long learned() {
        return learned;
    }

    long durableLearned() {
        return durableLearned;
    }

    long confirmedRound() {
        return confirmedRound;
    }

    boolean isRecentlyActive() {
        return !context.isDue(heardAtNanos + context.config.timeoutNanos());
    }

    /** Whether the member has responded recently enough to count toward check-quorum. */
    boolean mayBeActive() {
        return context.isRecent(heardAtNanos);
    }

    /**
     * Records a pre-vote request from the member. For the next two election timeouts, this node
     * assumes that the member knows no leader. If it still knows none, it asks again in that time.
     */
    void polled() {
        pollsUntilNanos = context.inTimeouts(2);
    }

    boolean isPolling() {
        return !context.isDue(pollsUntilNanos);
    }

    /** Whether the member is at most an election timeout behind, as required of a new voter. */
    boolean keepsUp() {
        return hasReachedGoal && !lags();
    }

    /** Whether the member needs more than an election timeout to reach a given commit index. */
    boolean lags() {
        return wasLate || !context.isRecent(goalSetNanos);
    }

    boolean grantsLease() {
        return !context.isDue(leaseEndNanos);
    }

    void grantsLeaseUntil(long nanos) {
        if (nanos - leaseEndNanos > 0) leaseEndNanos = nanos;
    }

    void markActive() {
        heardAtNanos = context.nowNanos();
    }

    void acknowledged(Accepted response, long chosen) {
        markActive();
        learned = Math.max(learned, response.learned());
        durableLearned = Math.max(durableLearned, response.durableLearned());
        if (response.readRound() <= sentRound)
            confirmedRound = Math.max(confirmedRound, response.readRound());
        inflight.acknowledged(response);
        if (learned < goal) return;
        hasReachedGoal = true;
        wasLate = !context.isRecent(goalSetNanos);
        goal = chosen;
        goalSetNanos = context.nowNanos();
    }

    void send(Accept message) {
        context.send(id, message);
        sentAtNanos = context.nowNanos();
        sentLearned = message.learned();
        sentRound = message.readRound();
    }

    void send(LeadershipCheck.Request check) {
        context.emit(new Effect.Send(id, check));
        sentRound = check.round();
    }

    /** Records the response to a leadership check. A round that was never sent is ignored. */
    void checked(long round) {
        if (round <= sentRound) confirmedRound = Math.max(confirmedRound, round);
    }

    /**
     * Whether a new read round is all that the member lacks. One that lacks the commit index gets a
     * heartbeat instead, because its own reads may wait for that index. Leases need heartbeats too.
     */
    boolean needsOnlyCheck(Learner learner, long readRound) {
        return context.allowsLeadershipChecks
                && context.config.leaseNanos() == 0
                && sentRound < readRound
                && sentLearned >= learner.learned()
                && !isHeartbeatDue(learner, sentRound);
    }

    /** Whether a heartbeat is due. Waiting reads or a new membership make one due at once. */
    boolean isHeartbeatDue(Learner learner, long readRound) {
        return sentRound < readRound
                || sentLearned < learner.configuration().slot()
                || context.isDue(context.heartbeatAfter(sentAtNanos))
                || (sentLearned < learner.learned() && context.isDue(learner.noticeNanos()));
    }

    void arm(Alarm alarm, Learner learner) {
        alarm.ifAhead(heardAtNanos + context.failureTimeoutNanos());
        if (sentLearned < learner.learned()) alarm.at(learner.noticeNanos());
    }
}
