package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.state.KeyValueMachine;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The Paxos acceptor of a site promotion on one node: it freezes the node, reports its logs, votes
 * on a plan, and learns the chosen plan.
 */
final class PromotionAcceptor {

    private final StandbyContext context;
    private final SiteMonitor monitor;

    /** The current promotion state, which may not be on disk yet. */
    private PromotionState state;

    private PromotionState stored;
    private boolean isStoring;

    /** When the coordinator that holds this node's promise last sent a request. */
    private OptionalLong askedNanos = OptionalLong.empty();

    PromotionAcceptor(StandbyContext context, SiteMonitor monitor, PromotionState stored) {
        this.context = context;
        this.monitor = monitor;
        this.state = stored;
        this.stored = stored;
    }

    PromotionState state() {
        return state;
    }

    StandbyMessage.Mode mode() {
        return state.mode(context.self);
    }

    /** The epoch (failover generation) begun by the last known site promotion; 0 if none. */
    long promotedEpoch() {
        return Math.max(state.epoch(), context.members().epoch());
    }

    /**
     * The epoch that the next promotion will start. It also follows a plan that group 1 is stuck
     * in.
     */
    long nextEpoch() {
        return Math.max(context.first().state().epoch(), state.epoch()) + 1;
    }

    /**
     * Handles a request from the coordinator of a site promotion. Returns empty if this node cannot
     * take part. Also empty until the node has stored its promise or vote, and has frozen its logs.
     */
    Optional<StandbyMessage.Reply> respond(long nowNanos, StandbyMessage.Request request) {
        if (request.epoch() != nextEpoch()
                || mode() == StandbyMessage.Mode.FENCED
                || state.pending(context.self).isPresent()
                || !isEligible()) return Optional.empty();
        switch (request) {
            case StandbyMessage.Inspect _ -> {
                // Do not respond on a full disk. The promotion would go on to freeze the other
                // nodes, and then stall because this node cannot store its Paxos promise.
                if (!context.host.hasSpace()) return Optional.empty();
            }
            case StandbyMessage.Freeze freeze ->
                    vote(nowNanos, freeze.ballot(), state.promise(freeze.ballot()));
            case StandbyMessage.Accept accept ->
                    vote(nowNanos, accept.vote().ballot(), state.accept(accept.vote()));
        }
        if (!state.equals(stored)) return Optional.empty();
        boolean isFinal =
                state.promised().isPresent()
                        && monitor.haveGrantsEnded(nowNanos)
                        && context.allGroups(group -> group.replica().isFrozen());
        boolean isPromised =
                request instanceof StandbyMessage.Freeze freeze && !state.forbids(freeze.ballot());
        if (!isFinal && isPromised) return Optional.empty();
        List<NodeId> answering =
                context.votersOutside(context.config.site()).stream()
                        .filter(voter -> !monitor.isSilent(nowNanos, voter))
                        .toList();
        long sinceAskedNanos = nowNanos - askedNanos.orElse(nowNanos);
        boolean isBusy =
                askedNanos.isPresent() && sinceAskedNanos < 2 * context.config.periodNanos();
        return Optional.of(
                new StandbyMessage.Reply(
                        request.epoch(), stored, report(nowNanos), isFinal, answering, isBusy));
    }

    /**
     * Whether this node can take part in a site promotion. The node must host all its groups,
     * without corruption or lost entries. It must also have replayed the metadata group's log up to
     * the newest version of the keyspace directory that it has seen.
     */
    private boolean isEligible() {
        Directory directory = context.first().state().directory();
        return directory.version() == context.host.directory().version()
                && new Roster(directory, context.self).replicas().stream().allMatch(this::holds)
                && context.allGroups(group -> group.replica().isIntact());
    }

    private boolean holds(Roster.Assignment replica) {
        StandbyContext.Group held = context.groups.get(replica.location().group());
        return replica.location().ring().isPresent()
                || (held != null && held.self().equals(replica.id()));
    }

    private void vote(long nowNanos, PromotionState.Ballot ballot, PromotionState next) {
        if (!state.forbids(ballot)) askedNanos = OptionalLong.of(nowNanos);
        set(next);
    }

    private NodeReport report(long nowNanos) {
        KeyValueMachine first = context.first().state();
        SortedMap<GroupId, NodeReport.Cut> cuts = new TreeMap<>();
        SortedMap<GroupId, Long> revisions = new TreeMap<>();
        SortedMap<GroupId, ReplicaSet> placed = first.directory().replicaSets();
        SortedMap<GroupId, List<NodeId>> removed = new TreeMap<>();
        for (GroupId group : StandbyContext.groupsOf(first.directory())) {
            if (placed.containsKey(group) && placed.get(group).replicaOn(context.self).isEmpty())
                continue;
            KeyValueMachine its = context.groups.get(group).state();
            cuts.put(
                    group,
                    NodeReport.Cut.of(its, monitor.lagMillis(nowNanos, context.self, group)));
            if (first.clusterVersion() >= ClusterVersion.WITH_REPORTED_REVISIONS)
                revisions.put(group, its.revision());
            if (placed.containsKey(group))
                its.members().ifPresent(applied -> removed.put(group, applied.removed()));
        }
        Members members = first.members().orElse(context.members());
        return new NodeReport(first.directory().sites(), members, cuts, revisions, placed, removed);
    }

    /** Learns a chosen promotion plan, unless this node joined the cluster after that promotion. */
    void learn(PromotionPlan plan) {
        boolean wasMember =
                plan.names(context.self) || context.members().find(context.self).isPresent();
        if (plan.epoch() > promotedEpoch() && wasMember) set(PromotionState.of(plan));
    }

    private void set(PromotionState next) {
        state = next;
        if (isStoring || state.equals(stored)) return;
        isStoring = true;
        context.host.store(next, () -> durable(next));
    }

    private void durable(PromotionState now) {
        boolean hasJustFrozen = stored.promised().isEmpty() && now.promised().isPresent();
        stored = now;
        isStoring = false;
        // A node that has promised a ballot for a site promotion must stop leading. A group's only
        // voter never steps down by itself, so restart the node. It will not campaign afterwards.
        boolean mayLead =
                hasJustFrozen
                        && context.groups.values().stream()
                                .anyMatch(
                                        group ->
                                                group.engine().members().isOnlyVoter(group.self()));
        if (mayLead || now.pending(context.self).isPresent()) context.host.restart();
        else set(state);
    }
}
