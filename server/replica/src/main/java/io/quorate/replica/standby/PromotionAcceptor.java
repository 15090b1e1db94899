package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.state.KeyValueMachine;

import java.util.Collections;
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

    /** How many heartbeat periods a trial is kept after the last request: a minute on a node. */
    private static final int TRIAL_PERIODS = 120;

    private final StandbyContext context;
    private final SiteMonitor monitor;
    private final LocalTails tails;

    /** The current promotion state, which may not be on disk yet. */
    private PromotionState state;

    private PromotionState stored;
    private boolean isStoring;

    /** When the coordinator that holds this node's promise last sent a request. */
    private OptionalLong askedNanos = OptionalLong.empty();

    /** When any coordinator last sent a request. */
    private long inspectedNanos;

    PromotionAcceptor(StandbyContext context, SiteMonitor monitor, PromotionState stored) {
        this.context = context;
        this.monitor = monitor;
        this.state = stored;
        this.stored = stored;
        tails = new LocalTails(context, stored.copied());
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
        inspectedNanos = nowNanos;
        if (!tails.advance() || !reachesItsDirectory()) return Optional.empty();
        if (request instanceof StandbyMessage.Freeze && state.vote().isEmpty())
            set(state.withCopied(tails.copied()));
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
        PromotionState votes = stored.withCopied(Collections.emptySortedMap());
        return Optional.of(
                new StandbyMessage.Reply(
                        request.epoch(), votes, report(nowNanos), isFinal, answering, isBusy));
    }

    /** Sends uncommitted entries to the node whose log is to go on. */
    void send(StandbyMessage.SendTail asked) {
        if (asked.epoch() != nextEpoch()) return;
        List<LogTail.Accepted> page = tails.page(asked.group(), asked.from(), asked.to());
        context.send(
                asked.receiver(),
                new StandbyMessage.TailEntries(asked.epoch(), asked.group(), page));
    }

    /** Copies another node's entries, unless a plan may already rest on this node's report. */
    void receive(StandbyMessage.TailEntries sent) {
        if (sent.epoch() == nextEpoch() && state.vote().isEmpty())
            tails.copy(sent.group(), sent.entries());
    }

    /**
     * Frees the trials of an attempt that has ended. Restarts the node if it has just opened a
     * group that the chosen plan lets go on from here, since a plan changes logs only at a start.
     */
    void tick(long nowNanos) {
        if (nowNanos - inspectedNanos > TRIAL_PERIODS * context.config.periodNanos())
            tails.endTrials();
        if (mode() == StandbyMessage.Mode.ACTIVE && !context.allGroups(this::hasBegun))
            context.host.restart();
    }

    private boolean hasBegun(StandbyContext.Group group) {
        return !state.beginsEmpty(group.self(), group.id())
                || group.engine().commitIndex() > 0
                || !group.replica().isIntact();
    }

    /**
     * Whether this node can take part in a site promotion. The node must host all its groups,
     * without corruption or lost entries.
     */
    private boolean isEligible() {
        var roster = new Roster(context.host.directory(), context.self);
        return roster.replicas().stream().allMatch(this::holds)
                && context.allGroups(group -> group.replica().isIntact());
    }

    /**
     * Whether group 1 would go on from the newest directory that this node has seen, or from a
     * later one. The tail counts, because the repair of a journal may lower its commit index.
     */
    private boolean reachesItsDirectory() {
        return stateAtTheEnd(GroupId.FIRST).directory().version()
                >= context.host.directory().version();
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
        Directory directory = context.host.directory();
        SortedMap<GroupId, NodeReport.Cut> cuts = new TreeMap<>();
        SortedMap<GroupId, Long> revisions = new TreeMap<>();
        SortedMap<GroupId, ReplicaSet> placed = directory.replicaSets();
        SortedMap<GroupId, List<NodeId>> removed = new TreeMap<>();
        SortedMap<GroupId, TailSummary> summaries = new TreeMap<>();
        for (GroupId group : StandbyContext.groupsOf(directory)) {
            if (placed.containsKey(group) && placed.get(group).replicaOn(context.self).isEmpty())
                continue;
            KeyValueMachine its = stateAtTheEnd(group);
            tails.trial(group).ifPresent(trial -> summaries.put(group, trial.summary()));
            cuts.put(
                    group,
                    NodeReport.Cut.of(its, monitor.lagMillis(nowNanos, context.self, group)));
            if (first.clusterVersion() >= ClusterVersion.WITH_REPORTED_REVISIONS)
                revisions.put(group, its.revision());
            if (placed.containsKey(group))
                context.groups
                        .get(group)
                        .state()
                        .members()
                        .ifPresent(applied -> removed.put(group, applied.removed()));
        }
        KeyValueMachine last = stateAtTheEnd(GroupId.FIRST);
        return new NodeReport(
                directory.sites(),
                last.members().orElse(context.members()),
                cuts,
                revisions,
                last.directory().replicaSets(),
                removed,
                summaries,
                Optional.of(last.directory()).filter(_ -> tails.areKept()));
    }

    private KeyValueMachine stateAtTheEnd(GroupId group) {
        return tails.trial(group).map(TailTrial::state).orElse(context.groups.get(group).state());
    }

    /** Learns a chosen promotion plan, unless this node joined the cluster after that promotion. */
    void learn(PromotionPlan plan) {
        boolean wasMember =
                plan.names(context.self) || context.members().find(context.self).isPresent();
        if (plan.epoch() > promotedEpoch() && wasMember)
            set(
                    PromotionState.of(plan)
                            .withCopied(
                                    plan.includes(context.self)
                                            ? state.copied()
                                            : Collections.emptySortedMap()));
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
                                .anyMatch(group ->
                                        group.engine().members().isOnlyVoter(group.self()));
        if (mayLead || now.pending(context.self).isPresent()) context.host.restart();
        else set(state);
    }
}
