package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.paxos.slot.Configuration;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs membership changes on the leader, in three steps. First, the new voters catch up as
 * learners. Second, one entry makes them voters, and makes the leaving voters learners. Third, a
 * last entry removes the leaving members. The membership records the progress of a change, so the
 * next leader can continue it.
 *
 * <p>The leader proposes a step only after a write quorum has durably learned the previous step's
 * entry. From then on, every phase 1 reaches a node that knows that entry, so the voters from
 * before it are never needed again. This wait also ensures that a write quorum of the new
 * configuration holds the whole log. The last such wait comes before the last entry, so only that
 * entry completes a change of the voters or of the write quorum.
 */
final class Reconfiguration {

    private record PendingChange(long request, TargetMembership target) {}

    private final Roles roles;
    private final PaxosContext context;
    private final Learner learner;
    private final ProgressTracker peers;
    private final Commander commander;

    /** The membership change request whose first log entry is not proposed yet. */
    private Optional<PendingChange> pending = Optional.empty();

    /** The response to send once the first membership entry of the requested change is chosen. */
    private Optional<Effect.Reconfigured> response = Optional.empty();

    /**
     * Whether the requested change alters the write quorum. Such a change may take several log
     * entries, and is answered only once the last of them is durable.
     */
    private boolean changesWriteQuorum;

    Reconfiguration(Roles roles, ProgressTracker peers, Commander commander) {
        this.roles = roles;
        this.peers = peers;
        this.commander = commander;
        context = roles.context();
        learner = roles.learner();
    }

    void propose(long request, TargetMembership target) {
        Configuration next = commander.stopSign().orElse(learner.configuration());
        boolean isBusy =
                pending.isPresent()
                        || response.isPresent()
                        || next.isSwitched()
                        || next.members().phase() != learner.members().phase();
        Optional<Refusal> refusal =
                isBusy ? Optional.of(new Refusal.ChangeInProgress()) : whyNot(target);
        if (refusal.isPresent()) context.emit(new Effect.RefuseRequest(request, refusal.get()));
        else pending = Optional.of(new PendingChange(request, target));
    }

    private Optional<Refusal> whyNot(TargetMembership target) {
        Optional<Refusal> invalid = target.whyNotFrom(learner.members());
        if (invalid.isPresent() || target.onlyReaddresses(learner.members())) return invalid;
        Members begun = learner.members().towards(target);
        // Refuse a change whose first step would leave too few live voters to elect a leader,
        // unless there are too few already.
        boolean isNoWorse = couldElect(firstStep(begun)) || !couldElect(learner.members());
        boolean keepsQuorum =
                isNoWorse
                        && couldElect(begun.settled())
                        && (!hasOtherWriteQuorum(begun) || couldWrite(begun));
        return keepsQuorum ? Optional.empty() : Optional.of(new Refusal.WouldLoseQuorum());
    }

    /** Whether a phase 1 quorum is up. Nodes that have yet to be added count as up. */
    private boolean couldElect(Members members) {
        var up = new TreeSet<>(members.ids());
        up.removeAll(peers.where(peer -> !peer.isRecentlyActive()));
        return Quorums.of(members).isQuorum(Purpose.ELECT, up);
    }

    /** Whether enough members are caught up to form a write quorum. If not, writes would stall. */
    private boolean couldWrite(Members members) {
        return Quorums.of(members).isQuorum(Purpose.COMMIT, peers.selfAnd(peer -> !peer.lags()));
    }

    private boolean hasOtherWriteQuorum(Members members) {
        return members.writeQuorum() != learner.members().writeQuorum();
    }

    /** Drops pending requests when leadership ends. Their callers get an unknown outcome. */
    void end() {
        pending = Optional.empty();
        response = Optional.empty();
    }

    /** Responds to a membership change request once its log entry is chosen. */
    void respondIfChosen() {
        if (response.isEmpty() || commander.stopSign().isPresent()) return;
        if (changesWriteQuorum && (learner.configuration().isSwitched() || !isLastStepDurable()))
            return;
        response.ifPresent(context::emit);
        response = Optional.empty();
    }

    /** Proposes the next step of a change, once the previous one is durable on a quorum. */
    void advance() {
        if (commander.stopSign().isPresent()) return;
        Optional<Members> next = nextStep(learner.members());
        if (next.isEmpty() || !isLastStepDurable()) return;
        commander.place(next.get().entry(commander.round, commander.placed() + 1));
        if (pending.isEmpty()) return;
        response =
                Optional.of(new Effect.Reconfigured(pending.get().request(), commander.placed()));
        changesWriteQuorum = hasOtherWriteQuorum(next.get());
        pending = Optional.empty();
    }

    private boolean isLastStepDurable() {
        long slot = learner.configuration().slot();
        Set<NodeId> durableOn = peers.where(peer -> peer.durableLearned() >= slot);
        if (roles.commitRecorder().durable() >= slot) durableOn.add(context.self);
        return learner.quorums().isQuorum(Purpose.COMMIT, durableOn);
    }

    private Optional<Members> nextStep(Members now) {
        if (pending.isPresent()) return Optional.of(firstStep(now.towards(pending.get().target())));
        if (learner.configuration().isSwitched()) return Optional.of(now.settled());
        Members known = now.withIncarnations(roles.incarnations().all());
        if (!known.equals(now)) return Optional.of(known);
        boolean isReady = now.isChanging() && haveCaughtUp(now) && couldElect(now.settled());
        return isReady ? Optional.of(switched(now)) : Optional.empty();
    }

    private boolean haveCaughtUp(Members members) {
        Set<NodeId> ready = peers.selfAnd(Progress::keepsUp);
        ready.addAll(members.voters());
        return ready.containsAll(members.nextVoters());
    }

    private Members firstStep(Members begun) {
        return begun.voters().containsAll(begun.nextVoters()) ? switched(begun) : begun;
    }

    private Members switched(Members changing) {
        if (changing.nextVoters().equals(changing.voters()) && !hasOtherWriteQuorum(changing))
            return changing.settled();
        return changing.with(
                changing.members().stream().map(Reconfiguration::afterSwitch).toList());
    }

    private static Member afterSwitch(Member it) {
        Member.Suffrage now =
                it.next() == Member.Suffrage.GONE ? Member.Suffrage.LEARNER : it.next();
        return new Member(it.id(), it.address(), it.incarnation(), now, it.next());
    }
}
