package io.quorate.core.raft;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Incarnations;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Refusal.InvalidChange;
import io.quorate.core.engine.Refusal.InvalidChange.Problem;
import io.quorate.core.engine.TargetMembership;

import java.util.Optional;

/**
 * Membership changes by joint consensus, on the leader (section 6, thesis 4). New voters catch up
 * first (thesis 4.2.1). Then old and new voters decide together (C_old,new), and then only the new
 * ones (C_new). The log has the progress of a change, so the next leader continues it.
 *
 * <p>A membership is appended only when the one before it is committed, and only after this leader
 * has committed an entry of its own term. Otherwise, two memberships without a common quorum could
 * each have a leader.
 */
final class Reconfiguration {

    private record PendingChange(long request, long index) {}

    private record DeferredChange(long request, TargetMembership target) {}

    private final RaftState state;
    private final Replication replication;
    private final LearnerCatchUp catchUp;
    private final Incarnations incarnations = new Incarnations();
    private Optional<PendingChange> pending = Optional.empty();

    /**
     * A membership change that is waiting for the previous membership entry to commit. Waiting is
     * allowed only if that entry does nothing but record members' data directory ids. While any
     * other membership entry is uncommitted, a new change is refused.
     */
    private Optional<DeferredChange> deferred = Optional.empty();

    /**
     * The leader sometimes appends a membership entry only to record the ids of members' data
     * directories. This is the index of its last such entry; 0 if there is none.
     */
    private long recordIndex;

    private long termStartIndex;

    Reconfiguration(RaftState state, Replication replication) {
        this.state = state;
        this.replication = replication;
        this.catchUp = new LearnerCatchUp(state);
    }

    /** Called when this node becomes leader. {@code noOpIndex} is its term's first entry. */
    void begin(long noOpIndex) {
        termStartIndex = noOpIndex;
        catchUp.begin();
    }

    /** Drops pending changes when leadership ends. Their callers get an unknown outcome. */
    void end() {
        pending = Optional.empty();
        deferred = Optional.empty();
        recordIndex = 0;
    }

    /** Records the incarnation (data directory id) that a node has reported. */
    void nodeIdentified(NodeId node, long incarnation) {
        incarnations.met(node, incarnation, state.members());
    }

    /**
     * Begins a membership change, or refuses it. A change is normally refused while an earlier
     * membership entry is uncommitted. But if that entry only records the ids of the members' data
     * directories, the change waits until the entry commits.
     */
    void propose(long request, TargetMembership target) {
        if (isRecording() && deferred.isEmpty())
            deferred = Optional.of(new DeferredChange(request, target));
        else begin(request, target);
    }

    private boolean isRecording() {
        return state.memberships.isUncommitted() && state.memberships.index() == recordIndex;
    }

    private void begin(long request, TargetMembership target) {
        Optional<Refusal> refusal = whyNot(target);
        if (refusal.isPresent()) {
            state.effects.add(new Effect.RefuseRequest(request, refusal.get()));
            return;
        }
        catchUp.begin();
        Members begun = state.members().towards(target);
        if (begun.voters().equals(begun.nextVoters())) append(begun.settled());
        else append(begun.voters().containsAll(begun.nextVoters()) ? begun.joint() : begun);
        pending = Optional.of(new PendingChange(request, state.memberships.index()));
    }

    private Optional<Refusal> whyNot(TargetMembership target) {
        if (!state.isLeader()) return Optional.of(new Refusal.NotLeader(state.leader()));
        if (!hasBegun()) return Optional.of(new Refusal.LeadershipNotBegun());
        if (state.memberships.isUncommitted() || state.members().isJoint() || pending.isPresent()) {
            return Optional.of(new Refusal.ChangeInProgress());
        }
        if (target.writeQuorum() != state.members().writeQuorum())
            return Optional.of(new InvalidChange(Problem.QUORUMS_ARE_FIXED, Optional.empty()));
        Optional<Refusal> invalid = target.whyNotFrom(state.members());
        if (invalid.isPresent() || target.onlyReaddresses(state.members())) return invalid;
        return keepsQuorum(target) ? Optional.empty() : Optional.of(new Refusal.WouldLoseQuorum());
    }

    /**
     * Whether this leader has committed an entry of its own term. Until then it keeps leading even
     * if it is no longer a voter.
     */
    boolean hasBegun() {
        return state.commitIndex() >= termStartIndex;
    }

    /** Whether a majority of the target's voters is up. A node not yet added counts as up. */
    private boolean keepsQuorum(TargetMembership target) {
        int up = 0;
        for (NodeId voter : target.voters().keySet()) {
            if (isNew(voter) || isUp(voter)) up++;
        }
        return 2 * up > target.voters().size();
    }

    private boolean isNew(NodeId node) {
        return state.members().find(node).isEmpty();
    }

    private boolean isUp(NodeId node) {
        return node.equals(state.self)
                || replication.find(node).filter(replication::isRecentlyActive).isPresent();
    }

    /** Advances the current membership change as far as possible. */
    void turnEnds() {
        if (pending.isPresent() && state.commitIndex() >= pending.get().index()) {
            PendingChange done = pending.get();
            pending = Optional.empty();
            state.effects.add(new Effect.Reconfigured(done.request(), done.index()));
        }
        if (state.memberships.isUncommitted() || !hasBegun()) return;
        if (deferred.isPresent()) {
            DeferredChange next = deferred.get();
            deferred = Optional.empty();
            begin(next.request(), next.target());
        } else if (!recordIncarnations()) {
            advancePhase(state.members());
        }
    }

    /**
     * Appends a membership entry that records any newly known data directory ids (incarnations). It
     * follows the usual rules for membership entries, but changes no quorum. Skipped during joint
     * consensus, because another membership entry will soon follow.
     */
    private boolean recordIncarnations() {
        Members members = state.members();
        if (!incarnations.areMissingIn(members) || members.isJoint() || !state.isVoter())
            return false;
        append(members.withIncarnations(incarnations.all()));
        recordIndex = state.memberships.index();
        return true;
    }

    private void advancePhase(Members members) {
        switch (members.phase()) {
            case SETTLED -> {}
            case CATCHING_UP -> {
                if (isCaughtUp(members) && keepsQuorum(members.target())) append(members.joint());
            }
            case JOINT -> append(members.settled());
        }
    }

    private boolean isCaughtUp(Members members) {
        boolean areAll = true;
        for (Member member : members.members()) {
            boolean isToVote =
                    member.next() == Member.Suffrage.VOTER && member.now() != member.next();
            // Do not stop early: each check also advances that learner's catch-up round.
            if (isToVote && !isCaughtUp(member.id())) areAll = false;
        }
        return areAll;
    }

    private boolean isCaughtUp(NodeId learner) {
        Optional<Progress> progress = replication.find(learner);
        if (progress.isEmpty()) return false;
        boolean keepsUp = catchUp.isCaughtUp(progress.get());
        return keepsUp && replication.isRecentlyActive(progress.get());
    }

    private void append(Members members) {
        state.append(members.entry(state.currentTerm(), state.log.lastIndex() + 1));
        replication.follow(state.members());
    }

    /**
     * Whether this leader should step down: "the leader steps down ... once it has committed the
     * C_new log entry" (section 6). The leader also waits until it has applied that entry, so that
     * the callers of all earlier entries get their responses.
     */
    boolean mustStepDown() {
        return !state.isVoter()
                && !state.memberships.isUncommitted()
                && state.log.appliedIndex() >= state.memberships.index();
    }
}
