package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Refusal.UnfitChange;
import io.quorate.core.engine.Refusal.UnfitChange.Problem;
import io.quorate.core.engine.Succession;

import java.util.Optional;

/**
 * Leadership transfer (thesis 3.10): "The prior leader stops accepting new client requests
 * ... fully updates the target server's log to match its own ... sends a TimeoutNow request to the
 * target server". If that has not succeeded after an election timeout, the leader continues as
 * before.
 *
 * <p>If a leader has accepted an entry and not applied it when it steps down, its caller gets an
 * unknown outcome, and few clients may repeat such a write. So the leader sends TimeoutNow only
 * when everything is applied here. If the leader's disk or store is the problem, it sends it a little later in any case.
 */
final class Transfer {

    /**
     * A transfer waits an election timeout divided by this for entries that are not applied yet.
     */
    private static final int APPLY_PART = 4;

    private record Handing(
            long request, NodeId to, long applyUntilNanos, long deadlineNanos, boolean isTold) {

        Handing told() {
            return new Handing(request, to, applyUntilNanos, deadlineNanos, true);
        }
    }

    private record Awaiting(long request, long deadlineNanos) {}

    private final RaftState state;
    private final Replication replication;
    private final Succession succession;

    /** The transfer while this node still leads. */
    private Optional<Handing> handing = Optional.empty();

    /** The transfer when this node has stopped leading, and the next leader is not known yet. */
    private Optional<Awaiting> awaiting = Optional.empty();

    private long toldInTerm;

    Transfer(RaftState state, Replication replication) {
        this.state = state;
        this.replication = replication;
        this.succession = new Succession(state.self);
    }

    /** Begins a transfer or refuses it. */
    void begin(long request, Optional<NodeId> wanted) {
        Optional<NodeId> to = wanted.or(this::mostUpToDate);
        Optional<Refusal> refusal = whyNot(to);
        if (refusal.isPresent()) {
            state.outbox.add(new Effect.RefuseRequest(request, refusal.get()));
        } else if (to.get().equals(state.self)) {
            state.outbox.add(new Effect.Transferred(request, state.self));
        } else {
            if (wanted.isEmpty()) succession.chose(to.get());
            long now = state.nowNanos();
            long timeout = state.config.electionTimeoutNanos();
            handing =
                    Optional.of(
                            new Handing(
                                    request,
                                    to.get(),
                                    now + timeout / APPLY_PART,
                                    now + timeout,
                                    false));
            state.outbox.note(new Event.HandOverBegan(state.currentTerm(), to.get()));
        }
    }

    private Optional<Refusal> whyNot(Optional<NodeId> to) {
        if (!state.isLeader()) return Optional.of(new Refusal.NotLeader(state.leader()));
        if (isUnderWay() || awaiting.isPresent()) {
            return Optional.of(new Refusal.ChangeInProgress());
        }
        if (to.isEmpty()) return Optional.of(new Refusal.NotHandedOver(state.leader()));
        if (state.membership().isVoter(to.get())) return Optional.empty();
        boolean isLearner = state.membership().isLearner(to.get());
        return Optional.of(
                new UnfitChange(isLearner ? Problem.NOT_A_VOTER : Problem.NOT_A_MEMBER, to));
    }

    /** The voter that is up and fit, remains a voter, and has the most of the log. */
    private Optional<NodeId> mostUpToDate() {
        Optional<Progress> best = Optional.empty();
        for (Progress follower : replication.followers()) {
            boolean canLead =
                    state.members().nextVoters().contains(follower.peer)
                            && state.membership().isVoter(follower.peer)
                            && replication.isHeardFrom(follower);
            if (!canLead || state.unfit.contains(follower.peer)) continue;
            if (best.isEmpty() || isBetter(follower, best.get())) best = Optional.of(follower);
        }
        return best.map(follower -> follower.peer);
    }

    private boolean isBetter(Progress other, Progress best) {
        if (other.matchIndex() != best.matchIndex()) return other.matchIndex() > best.matchIndex();
        return succession.compare(other.peer, best.peer) < 0;
    }

    /** The target of the transfer under way. Proposals have to wait for it to lead. */
    Optional<NodeId> heir() {
        return handing.map(Handing::to);
    }

    boolean isUnderWay() {
        return handing.isPresent();
    }

    /**
     * Whether another node may be elected in this term despite its leader. A node that was told to
     * campaign may do so at any later time, even if the leader has stopped waiting for it.
     */
    boolean wasToldInTerm(long term) {
        return toldInTerm == term;
    }

    /** Ends a transfer that takes too long. */
    void tick() {
        if (handing.isPresent() && isPast(handing.get().deadlineNanos())) {
            Handing failed = handing.get();
            handing = Optional.empty();
            state.outbox.note(new Event.HandOverFailed(state.currentTerm(), failed.to()));
            refuse(failed.request());
        }
        if (awaiting.isPresent() && isPast(awaiting.get().deadlineNanos())) {
            long request = awaiting.get().request();
            awaiting = Optional.empty();
            refuse(request);
        }
    }

    void arm(Alarm alarm) {
        if (awaiting.isPresent()) alarm.at(awaiting.get().deadlineNanos());
        if (handing.isEmpty()) return;
        alarm.at(handing.get().deadlineNanos());
        alarm.ifAhead(handing.get().applyUntilNanos());
    }

    private boolean isPast(long deadlineNanos) {
        return state.nowNanos() - deadlineNanos >= 0;
    }

    private void refuse(long request) {
        var refusal = new Refusal.NotHandedOver(state.leader());
        state.outbox.add(new Effect.RefuseRequest(request, refusal));
    }

    /** Sends TimeoutNow, once the target has the whole log and callers have their responses. */
    void tellWhenDue() {
        if (handing.isEmpty() || handing.get().isTold()) return;
        Handing now = handing.get();
        if (!holdsAll(now.to())) return;
        boolean isAllApplied = state.log.appliedIndex() == state.log.lastIndex();
        if (!isAllApplied && !isPast(now.applyUntilNanos())) return;
        handing = Optional.of(now.told());
        tell(now.to());
    }

    private boolean holdsAll(NodeId target) {
        return replication
                .find(target)
                .filter(progress -> progress.matchIndex() == state.log.lastIndex())
                .isPresent();
    }

    private void tell(NodeId to) {
        toldInTerm = state.currentTerm();
        state.outbox.send(to, new RaftMessage.TimeoutNow(state.currentTerm()));
    }

    /** Transfers leadership at once, because this leader is not a voter any more. */
    void abdicate() {
        mostUpToDate().ifPresent(this::tell);
    }

    /** The leadership has ended, by this transfer or for another reason. */
    void end() {
        if (handing.isEmpty()) return;
        long deadline = state.nowNanos() + 2 * state.config.electionTimeoutNanos();
        awaiting = Optional.of(new Awaiting(handing.get().request(), deadline));
        handing = Optional.empty();
    }

    /** A node leads in a later term. */
    void leaderKnown(NodeId leader) {
        if (awaiting.isEmpty()) return;
        long request = awaiting.get().request();
        awaiting = Optional.empty();
        state.outbox.add(new Effect.Transferred(request, leader));
    }
}
