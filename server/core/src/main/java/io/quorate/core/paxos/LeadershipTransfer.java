package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Refusal.InvalidChange;
import io.quorate.core.engine.Refusal.InvalidChange.Problem;
import io.quorate.core.engine.TransfereeOrder;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.Comparator;
import java.util.Optional;

/**
 * Leadership transfer. The leader stops accepting commands, and waits briefly for its pending
 * commands to be answered. It then tells the transferee to begin a ballot. In phase 1 of that
 * ballot, the transferee learns any missing values. If the transfer times out, the leader resumes.
 */
final class LeadershipTransfer {

    /** A transfer waits at most a quarter of an election timeout for commands to be applied. */
    private static final int APPLY_WAIT_DIVISOR = 4;

    private enum Stage {
        NONE,
        DRAINING,
        TOLD,
        STEPPED_DOWN
    }

    private final Roles roles;
    private final PaxosContext context;
    private final TransfereeOrder transfereeOrder;
    private Stage stage = Stage.NONE;
    private Optional<Progress> transferee = Optional.empty();
    private boolean isTransfereeNamed;
    private long request;
    private long learnedAtBegin;
    private long drainUntilNanos;
    private long deadlineNanos;

    LeadershipTransfer(Roles roles) {
        this.roles = roles;
        context = roles.context();
        transfereeOrder = new TransfereeOrder(context.self);
    }

    /** The target of the transfer, as long as this node still leads. */
    Optional<NodeId> transferee() {
        return transferee.map(peer -> peer.id);
    }

    void begin(Leadership leadership, long requestId, Optional<NodeId> wanted) {
        Optional<NodeId> to = wanted.or(() -> bestTransferee(leadership).map(peer -> peer.id));
        Optional<Refusal> refusal = whyNot(leadership, to);
        if (refusal.isPresent()) {
            context.emit(new Effect.RefuseRequest(requestId, refusal.get()));
        } else if (to.get().equals(context.self)) {
            context.emit(new Effect.Transferred(requestId, context.self));
        } else {
            stage = Stage.DRAINING;
            transferee = leadership.peers.find(to.get());
            isTransfereeNamed = wanted.isPresent();
            request = requestId;
            learnedAtBegin = roles.learner().learned();
            drainUntilNanos =
                    context.nowNanos() + context.config.timeoutNanos() / APPLY_WAIT_DIVISOR;
            deadlineNanos = context.inTimeouts(1);
            context.note(new Event.TransferBegan(leadership.commander.round, to.get()));
        }
    }

    private Optional<Refusal> whyNot(Leadership leadership, Optional<NodeId> to) {
        if (stage != Stage.NONE) return Optional.of(new Refusal.ChangeInProgress());
        if (to.isEmpty() || !couldElect(leadership))
            return Optional.of(new Refusal.TransferFailed(Optional.of(context.self)));
        Quorums quorums = roles.learner().quorums();
        if (quorums.isVoter(to.get())) return Optional.empty();
        Problem problem = quorums.isLearner(to.get()) ? Problem.NOT_A_VOTER : Problem.NOT_A_MEMBER;
        return Optional.of(new InvalidChange(problem, to));
    }

    /** Whether enough nodes are up to elect a leader. That may take more nodes than a write. */
    private boolean couldElect(Leadership leadership) {
        return roles.learner()
                .quorums()
                .isQuorum(Purpose.ELECT, leadership.peers.selfAnd(Progress::isRecentlyActive));
    }

    /** The voter with the most learned slots, among those up, healthy and not being removed. */
    Optional<Progress> bestTransferee(Leadership leadership) {
        Members members = roles.learner().members();
        return leadership.peers.all().stream()
                .filter(peer -> members.voters().contains(peer.id) && peer.isRecentlyActive())
                .filter(peer -> members.nextVoters().contains(peer.id))
                .filter(peer -> !context.unhealthy.contains(peer.id))
                .min(
                        Comparator.comparingLong(Progress::learned)
                                .reversed()
                                .thenComparing(peer -> peer.id, transfereeOrder));
    }

    /**
     * Tells the transfer target to take over, but only after it has caught up. Otherwise the group
     * would have no leader while the target catches up. If the caller named no target, this leader
     * waits briefly to learn its peers' progress, and then replaces a target that lags.
     */
    void sendTakeOverWhenDue(Leadership leadership) {
        if (stage != Stage.DRAINING) return;
        if (!isTransfereeNamed && isTransfereeBehind() && context.isDue(drainUntilNanos)) {
            transferee = bestTransferee(leadership).or(() -> transferee);
        }
        if (isTransfereeBehind()) return;
        boolean isDrained = roles.applyQueue().applied() == leadership.commander.placed();
        if (!isDrained && !context.isDue(drainUntilNanos)) return;
        if (!couldElect(leadership)) return;
        stage = Stage.TOLD;
        if (!isTransfereeNamed) transfereeOrder.chose(transferee.get().id);
        leadership.sendTakeOver(transferee.get());
    }

    private boolean isTransfereeBehind() {
        return transferee.orElseThrow().learned() < learnedAtBegin;
    }

    /** Whether the given node was sent TakeOver, and the transfer has not timed out yet. */
    boolean sentTakeOverTo(NodeId node) {
        return stage == Stage.TOLD && transferee().equals(Optional.of(node));
    }

    void leadershipEnded() {
        if (transferee.isEmpty()) return;
        transferee = Optional.empty();
        stage = Stage.STEPPED_DOWN;
        deadlineNanos = context.inTimeouts(2);
    }

    void leaderKnown(NodeId leader) {
        if (stage != Stage.STEPPED_DOWN) return;
        stage = Stage.NONE;
        context.emit(new Effect.Transferred(request, leader));
    }

    void tick(Optional<NodeId> leader) {
        if (stage == Stage.NONE || !context.isDue(deadlineNanos)) return;
        long round = roles.acceptor().promised().round();
        transferee().ifPresent(to -> context.note(new Event.TransferFailed(round, to)));
        transferee = Optional.empty();
        stage = Stage.NONE;
        context.emit(new Effect.RefuseRequest(request, new Refusal.TransferFailed(leader)));
    }

    void arm(Alarm alarm) {
        if (stage != Stage.NONE) alarm.at(deadlineNanos);
        if (stage == Stage.DRAINING) alarm.ifAhead(drainUntilNanos);
    }
}
