package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Refusal.InvalidChange;
import io.quorate.core.engine.Refusal.InvalidChange.Problem;
import io.quorate.core.engine.TransfereeOrder;

import java.util.Comparator;
import java.util.Optional;

/**
 * Leadership transfer (thesis 3.10): "The prior leader stops accepting new client requests ...
 * fully updates the target server's log to match its own ... sends a TimeoutNow request to the
 * target server". If that has not succeeded after an election timeout, the leader continues as
 * before.
 *
 * <p>A write gets an unknown outcome if the leader steps down before applying it. Few clients can
 * safely retry such a write. So the leader sends TimeoutNow only after it has applied all its
 * entries. This wait is short: if the leader's disk or store is stuck, the leader sends TimeoutNow
 * anyway.
 */
final class LeadershipTransfer {

    /** A transfer waits at most a quarter of an election timeout for entries to be applied. */
    private static final int APPLY_WAIT_DIVISOR = 4;

    private record ActiveTransfer(
            long request,
            NodeId to,
            long applyUntilNanos,
            long deadlineNanos,
            boolean isTimeoutNowSent) {

        /**
         * Marks TimeoutNow as sent, and extends the transfer's deadline by {@code slackNanos} in
         * case the target is slow. Otherwise the leader could resume writes before the target
         * campaigns. The target would then depose the leader, but lose the election because it
         * lacks those writes.
         */
        ActiveTransfer withTimeoutNowSent(long slackNanos) {
            return new ActiveTransfer(
                    request, to, applyUntilNanos, deadlineNanos + slackNanos, true);
        }
    }

    private record AwaitedLeader(long request, long deadlineNanos) {}

    private final RaftState state;
    private final Replication replication;
    private final TransfereeOrder transfereeOrder;

    /** The leadership transfer in progress. Set only while this node is still the leader. */
    private Optional<ActiveTransfer> active = Optional.empty();

    /** A transfer's last phase: this node has stepped down, and waits to learn the new leader. */
    private Optional<AwaitedLeader> awaiting = Optional.empty();

    private long timeoutNowTerm;

    LeadershipTransfer(RaftState state, Replication replication) {
        this.state = state;
        this.replication = replication;
        this.transfereeOrder = new TransfereeOrder(state.self);
    }

    void begin(long request, Optional<NodeId> wanted) {
        Optional<NodeId> to = wanted.or(this::mostUpToDate);
        Optional<Refusal> refusal = whyNot(to);
        if (refusal.isPresent()) {
            state.effects.add(new Effect.RefuseRequest(request, refusal.get()));
        } else if (to.get().equals(state.self)) {
            state.effects.add(new Effect.Transferred(request, state.self));
        } else {
            if (wanted.isEmpty()) transfereeOrder.chose(to.get());
            long now = state.nowNanos();
            long timeout = state.config.electionTimeoutNanos();
            long applyUntil = now + timeout / APPLY_WAIT_DIVISOR;
            var transfer = new ActiveTransfer(request, to.get(), applyUntil, now + timeout, false);
            active = Optional.of(transfer);
            state.effects.note(new Event.TransferBegan(state.currentTerm(), to.get()));
        }
    }

    private Optional<Refusal> whyNot(Optional<NodeId> to) {
        if (!state.isLeader()) return Optional.of(new Refusal.NotLeader(state.leader()));
        if (isUnderWay() || awaiting.isPresent()) {
            return Optional.of(new Refusal.ChangeInProgress());
        }
        if (to.isEmpty()) return Optional.of(new Refusal.TransferFailed(state.leader()));
        if (state.membership().isVoter(to.get())) return Optional.empty();
        boolean isLearner = state.membership().isLearner(to.get());
        return Optional.of(
                new InvalidChange(isLearner ? Problem.NOT_A_VOTER : Problem.NOT_A_MEMBER, to));
    }

    /** The voter that is up and healthy, remains a voter, and has the most of the log. */
    private Optional<NodeId> mostUpToDate() {
        Comparator<Progress> longestLogFirst =
                Comparator.comparingLong(Progress::matchIndex).reversed();
        return replication.followers().stream()
                .filter(follower -> state.members().nextVoters().contains(follower.peer))
                .filter(follower -> state.membership().isVoter(follower.peer))
                .filter(replication::isRecentlyActive)
                .filter(follower -> !state.unhealthy.contains(follower.peer))
                .min(longestLogFirst.thenComparing(follower -> follower.peer, transfereeOrder))
                .map(follower -> follower.peer);
    }

    /** The target of the transfer under way. Proposals are refused until the transfer ends. */
    Optional<NodeId> transferee() {
        return active.map(ActiveTransfer::to);
    }

    boolean isUnderWay() {
        return active.isPresent();
    }

    /**
     * Whether TimeoutNow was sent in this term. Its receiver may campaign and win at any later
     * time, even after the leader has given up on the transfer.
     */
    boolean sentTimeoutNowIn(long term) {
        return timeoutNowTerm == term;
    }

    /** Ends a transfer that takes too long. */
    void tick() {
        if (active.isPresent() && isPast(active.get().deadlineNanos())) {
            ActiveTransfer failed = active.get();
            active = Optional.empty();
            state.effects.note(new Event.TransferFailed(state.currentTerm(), failed.to()));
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
        if (active.isEmpty()) return;
        alarm.at(active.get().deadlineNanos());
        alarm.ifAhead(active.get().applyUntilNanos());
    }

    private boolean isPast(long deadlineNanos) {
        return state.nowNanos() - deadlineNanos >= 0;
    }

    private void refuse(long request) {
        var refusal = new Refusal.TransferFailed(state.leader());
        state.effects.add(new Effect.RefuseRequest(request, refusal));
    }

    /**
     * Sends TimeoutNow once the target has the whole log. First waits a limited time for this
     * leader to apply all its entries, so that pending writes get their responses.
     */
    void sendTimeoutNowWhenDue() {
        if (active.isEmpty() || active.get().isTimeoutNowSent()) return;
        ActiveTransfer now = active.get();
        if (!holdsAll(now.to())) return;
        boolean isAllApplied = state.log.appliedIndex() == state.log.lastIndex();
        if (!isAllApplied && !isPast(now.applyUntilNanos())) return;
        active = Optional.of(now.withTimeoutNowSent(state.slackNanos));
        sendTimeoutNow(now.to());
    }

    private boolean holdsAll(NodeId target) {
        return replication
                .find(target)
                .filter(progress -> progress.matchIndex() == state.log.lastIndex())
                .isPresent();
    }

    private void sendTimeoutNow(NodeId to) {
        timeoutNowTerm = state.currentTerm();
        state.effects.send(to, new RaftMessage.TimeoutNow(state.currentTerm()));
    }

    /** Transfers leadership at once, because this leader is not a voter any more. */
    void transferAtOnce() {
        mostUpToDate().ifPresent(this::sendTimeoutNow);
    }

    /** Called when leadership ends. An active transfer then waits to learn the next leader. */
    void end() {
        if (active.isEmpty()) return;
        long deadline = state.nowNanos() + 2 * state.config.electionTimeoutNanos();
        awaiting = Optional.of(new AwaitedLeader(active.get().request(), deadline));
        active = Optional.empty();
    }

    /** Answers the pending leadership transfer request, if any, with the new leader. */
    void leaderKnown(NodeId leader) {
        if (awaiting.isEmpty()) return;
        long request = awaiting.get().request();
        awaiting = Optional.empty();
        state.effects.add(new Effect.Transferred(request, leader));
    }
}
