package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.access.Accounts;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.command.Outcome;
import io.quorate.core.directory.MembershipSync;
import io.quorate.core.directory.ReplicaSetSync;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One consensus group that the {@link GroupReconciler} manages. It submits the reconciler's
 * requests to the group, and counts those in flight so that the reconciler can wait for them.
 */
final class ManagedGroup implements ChangeCallback, WriteCallback {

    /** A group counts as unreachable after this long without a leader: time for many elections. */
    private static final long LEADERLESS_NANOS_MAX = 5_000_000_000L;

    final GroupId group;
    final Engine engine;
    final KeyValueMachine state;
    final GroupReplica replica;
    private final GroupScheduler scheduler;
    private int openRequests;
    private int transferAttempts;
    private int refusedSteps;
    private long rightsVersion;
    private long handedOverMove;
    private long earlierCommit = Long.MAX_VALUE;
    private long leaderDeadlineNanos = Long.MAX_VALUE;
    private Members syncedClusterMembers = Members.NONE;
    private Members syncedGroupMembers = Members.NONE;

    ManagedGroup(GroupId group, Engine engine, KeyValueMachine state, GroupScheduler scheduler) {
        this.group = group;
        this.engine = engine;
        this.state = state;
        this.replica = scheduler.replica(group);
        this.scheduler = scheduler;
    }

    /** Whether this node leads the group, and has no request in flight. */
    boolean isIdleLeader() {
        return !hasOpenRequest() && engine.view().leads();
    }

    boolean hasOpenRequest() {
        return openRequests > 0;
    }

    /**
     * Submits the next membership change that aligns this group with the cluster, if any. After a
     * refused change, the other possible changes are tried in rotation.
     */
    void syncMembers(Members cluster) {
        Members own = engine.view().members();
        if (cluster.equals(syncedClusterMembers) && own.equals(syncedGroupMembers)) return;
        List<MembershipChange> steps = MembershipSync.steps(own, cluster);
        if (!steps.isEmpty()) {
            submitOneOf(steps);
        } else {
            syncedClusterMembers = cluster;
            syncedGroupMembers = own;
        }
    }

    /**
     * Whether this leader's replica is to leave; true only once for each move. A leader that is
     * removed may hand over to the new replica, which would first have to apply all that it has
     * just received.
     */
    boolean mustHandOver(ReplicaSet set) {
        boolean leaves =
                set.move()
                        .filter(move ->
                                !move.isCancelled() && move.old().equals(engine.view().leader()))
                        .isPresent();
        if (!leaves || handedOverMove == set.moves()) return false;
        handedOverMove = set.moves();
        return true;
    }

    /** Submits the next membership change that brings a placed group to its replica set, if any. */
    void syncReplicas(ReplicaSet set) {
        List<MembershipChange> steps =
                ReplicaSetSync.steps(engine.view().members(), set, this::hasData);
        if (!steps.isEmpty()) submitOneOf(steps);
    }

    /** Whether a member has the log up to the last change of members. Only the leader knows. */
    boolean hasData(NodeId member) {
        EngineStatus status = engine.status();
        // The leader has no match index of its own.
        return status.leader().equals(Optional.of(member))
                || status.matchIndexes().getOrDefault(member, -1L) >= status.membersIndex();
    }

    private void submitOneOf(List<MembershipChange> steps) {
        change(steps.get(Math.floorMod(refusedSteps, steps.size())));
    }

    void change(MembershipChange change) {
        submit(new ReplicaInput.Change(change, this));
    }

    /** Whether this node has known no leader for too long. If so, the timeout restarts. */
    boolean leaderTimesOut(long nowNanos) {
        leaderDeadlineNanos =
                engine.view().leader().isPresent()
                        ? Long.MAX_VALUE
                        : Math.min(leaderDeadlineNanos, nowNanos + LEADERLESS_NANOS_MAX);
        if (nowNanos < leaderDeadlineNanos) return false;
        leaderDeadlineNanos = Long.MAX_VALUE;
        return true;
    }

    /** Whether a member is healthy enough to lead, as far as this node knows. */
    boolean mayLead(NodeId member) {
        return replica.mayLead(member);
    }

    /**
     * Whether leadership may move to a voter. The voter must be healthy. To keep the transfer
     * short, it must also have every entry that was committed when the reconciler last ran. Always
     * false if the replicas have diverged: the choice of leader then decides whose data survives,
     * and only the operator may decide that.
     */
    boolean mayTransferTo(NodeId voter) {
        if (state.digestVerdict() instanceof DigestVerdict.Diverged || !mayLead(voter))
            return false;
        EngineStatus status = engine.status();
        return status.members().voters().contains(voter)
                && earlierCommit > 0
                && status.matchIndexes().getOrDefault(voter, 0L) >= earlierCommit;
    }

    /** Transfers leadership to a connected, caught-up voter that the cluster has not removed. */
    void transferToAny(Members cluster, Set<NodeId> connected) {
        List<NodeId> candidates = new ArrayList<>(engine.view().members().nextVoters());
        candidates.removeIf(it ->
                cluster.isRemoved(it.node())
                        || !mayTransferTo(it)
                        || !connected.contains(it.node()));
        if (candidates.isEmpty()) return;
        // Rotate through the candidates, because one of them may have been removed from the cluster
        // without having learned of its removal.
        transferLeadership(candidates.get(Math.floorMod(transferAttempts++, candidates.size())));
    }

    /** Passes the cluster's users and roles to this group's replica, if they have changed. */
    void followRights(Accounts accounts) {
        if (group.isFirst() || accounts.version() == rightsVersion) return;
        rightsVersion = accounts.version();
        scheduler.post(scheduler.logOf(group), new ReplicaInput.RightsUpdate(accounts));
    }

    void reconcileEnds() {
        earlierCommit = engine.view().commitIndex();
    }

    void transferLeadership(NodeId to) {
        submit(new ReplicaInput.Transfer(Optional.of(to), this));
    }

    void propose(Command command) {
        submit(new ReplicaInput.Write(CommandCodec.encode(command), this));
    }

    private void submit(ReplicaInput.Request request) {
        openRequests++;
        scheduler.post(group, request);
    }

    @Override
    public void done(ReplicaPosition position, Optional<NodeId> leader) {
        openRequests--;
        refusedSteps = 0;
    }

    @Override
    public void done(Outcome outcome, ReplicaPosition position) {
        openRequests--;
    }

    /** Ends a failed request. The next reconciliation retries whatever is still needed. */
    @Override
    public void failed(Failure failure) {
        openRequests--;
        if (failure instanceof Failure.WouldLoseQuorum
                || failure instanceof Failure.WouldLoseHealthyMajority) refusedSteps++;
    }
}
