package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Membership;
import io.quorate.core.engine.Membership.Purpose;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Refusal.UnfitChange;
import io.quorate.core.engine.Refusal.UnfitChange.Problem;
import io.quorate.core.engine.Succession;

import java.util.Comparator;
import java.util.Optional;

/**
 * Leadership transfer. The leader takes no more commands, waits a little until its callers
 * have their responses, and tells the transferee to begin a ballot. The transferee may lack the newest values,
 * which phase 1 brings it. After a timeout the leader goes on as before.
 */
final class HandOver {

    /** The leader waits a timeout divided by this until its commands are applied. */
    private static final int APPLY_PART = 4;

    private enum Stage {
        NONE,
        DRAINING,
        TOLD,
        STEPPED_DOWN
    }

    private final Roles roles;
    private final Seat seat;
    private final Succession succession;
    private Stage stage = Stage.NONE;
    private Optional<Peer> heir = Optional.empty();
    private boolean isHeirNamed;
    private long request;
    private long learnedAtBegin;
    private long drainUntilNanos;
    private long deadlineNanos;

    HandOver(Roles roles) {
        this.roles = roles;
        seat = roles.seat();
        succession = new Succession(seat.self);
    }

    /** The target of the transfer, as long as this node still leads. */
    Optional<NodeId> heir() {
        return heir.map(peer -> peer.id);
    }

    void begin(Leadership leadership, long asked, Optional<NodeId> wanted) {
        Optional<NodeId> to = wanted.or(() -> bestHeir(leadership).map(peer -> peer.id));
        Optional<Refusal> refusal = whyNot(leadership, to);
        if (refusal.isPresent()) {
            seat.emit(new Effect.RefuseRequest(asked, refusal.get()));
        } else if (to.get().equals(seat.self)) {
            seat.emit(new Effect.Transferred(asked, seat.self));
        } else {
            stage = Stage.DRAINING;
            heir = leadership.peers.find(to.get());
            isHeirNamed = wanted.isPresent();
            request = asked;
            learnedAtBegin = roles.learner().learned();
            drainUntilNanos = seat.nowNanos() + seat.config.timeoutNanos() / APPLY_PART;
            deadlineNanos = seat.inTimeouts(1);
            seat.note(new Event.HandOverBegan(leadership.commander.round, to.get()));
        }
    }

    private Optional<Refusal> whyNot(Leadership leadership, Optional<NodeId> to) {
        if (stage != Stage.NONE) return Optional.of(new Refusal.ChangeInProgress());
        if (to.isEmpty() || !couldElect(leadership))
            return Optional.of(new Refusal.NotHandedOver(Optional.of(seat.self)));
        Membership quorums = roles.learner().quorums();
        if (quorums.isVoter(to.get())) return Optional.empty();
        Problem problem = quorums.isLearner(to.get()) ? Problem.NOT_A_VOTER : Problem.NOT_A_MEMBER;
        return Optional.of(new UnfitChange(problem, to));
    }

    /** With a small write quorum, a leader may work where its transferee could not pass phase 1. */
    private boolean couldElect(Leadership leadership) {
        return roles.learner()
                .quorums()
                .isQuorum(Purpose.ELECT, leadership.peers.selfAnd(Peer::isHeard));
    }

    /** The voter that is up and healthy, remains a voter, and has learned most. */
    Optional<Peer> bestHeir(Leadership leadership) {
        Members members = roles.learner().members();
        return leadership.peers.all().stream()
                .filter(peer -> members.voters().contains(peer.id) && peer.isHeard())
                .filter(peer -> members.nextVoters().contains(peer.id))
                .filter(peer -> !seat.unfit.contains(peer.id))
                .min(
                        Comparator.comparingLong(Peer::learned)
                                .reversed()
                                .thenComparing(peer -> peer.id, succession));
    }

    /**
     * A transferee that is far behind gets no TakeOver, because nobody would lead while it catches up. Unless
     * the caller has named it, a better one takes its place once it has had time to respond: a new leader has had no responses yet.
     */
    void tellWhenDue(Leadership leadership) {
        if (stage != Stage.DRAINING) return;
        if (!isHeirNamed && isHeirBehind() && seat.hasCome(drainUntilNanos)) {
            heir = bestHeir(leadership).or(() -> heir);
        }
        if (isHeirBehind()) return;
        boolean isDrained = roles.delivery().applied() == leadership.commander.placed();
        if (!isDrained && !seat.hasCome(drainUntilNanos)) return;
        if (!couldElect(leadership)) return;
        stage = Stage.TOLD;
        if (!isHeirNamed) succession.chose(heir.get().id);
        leadership.bequeath(heir.get());
    }

    private boolean isHeirBehind() {
        return heir.orElseThrow().learned() < learnedAtBegin;
    }

    /** Whether the given node was told to begin a ballot, and still has time for it. */
    boolean hasTold(NodeId node) {
        return stage == Stage.TOLD && heir().equals(Optional.of(node));
    }

    void leadershipEnded() {
        if (heir.isEmpty()) return;
        heir = Optional.empty();
        stage = Stage.STEPPED_DOWN;
        deadlineNanos = seat.inTimeouts(2);
    }

    void leaderKnown(NodeId leader) {
        if (stage != Stage.STEPPED_DOWN) return;
        stage = Stage.NONE;
        seat.emit(new Effect.Transferred(request, leader));
    }

    void tick(Optional<NodeId> leader) {
        if (stage == Stage.NONE || !seat.hasCome(deadlineNanos)) return;
        long round = roles.acceptor().promised().round();
        heir().ifPresent(to -> seat.note(new Event.HandOverFailed(round, to)));
        heir = Optional.empty();
        stage = Stage.NONE;
        seat.emit(new Effect.RefuseRequest(request, new Refusal.NotHandedOver(leader)));
    }

    void arm(Alarm alarm) {
        if (stage != Stage.NONE) alarm.at(deadlineNanos);
        if (stage == Stage.DRAINING) alarm.ifAhead(drainUntilNanos);
    }
}
