package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** One node's part in a promotion: it freezes, reports its logs, votes on a plan, and learns it. */
final class PromotionAcceptor {

    private final StandbyContext context;
    private final SiteMonitor monitor;

    /** What the node acts on. It may not be on the disk yet. */
    private PromotionState state;

    private PromotionState stored;
    private boolean isStoring;

    /** When the coordinator that has this node's promise has asked it last. */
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

    /** The epoch of the last promotion that this node knows; 0 if there was none. */
    long promotedEpoch() {
        return Math.max(state.epoch(), context.members().epoch());
    }

    /** The epoch that the next promotion begins. */
    long nextEpoch() {
        return context.first().state().epoch() + 1;
    }

    /** Empty if this node cannot take part, or its response is not stored or final yet. */
    Optional<StandbyMessage.Reply> respond(long nowNanos, StandbyMessage.Request request) {
        if (request.epoch() != nextEpoch() || state.epoch() >= request.epoch() || !isFit())
            return Optional.empty();
        switch (request) {
            case StandbyMessage.Inspect _ -> {
                // The others would freeze, and this node could not store its promise.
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
                        && context.groups.values().stream()
                                .allMatch(group -> group.replica().isFrozen());
        if (!isFinal && isPromised(request)) return Optional.empty();
        List<NodeId> answering =
                context.votersOutside(context.config.site()).stream()
                        .filter(voter -> !monitor.isSilent(nowNanos, voter))
                        .toList();
        boolean isBusy =
                askedNanos.stream()
                        .anyMatch(asked -> nowNanos - asked < 2 * context.config.periodNanos());
        return Optional.of(
                new StandbyMessage.Reply(
                        request.epoch(), stored, report(nowNanos), isFinal, answering, isBusy));
    }

    private boolean isPromised(StandbyMessage.Request request) {
        return request instanceof StandbyMessage.Freeze freeze && !state.forbids(freeze.ballot());
    }

    /** It must hold all groups, with nothing corrupt or lost, and have replayed its directory. */
    private boolean isFit() {
        Directory directory = context.first().state().directory();
        return directory.version() == context.host.directory().version()
                && context.groups.keySet().containsAll(StandbyContext.groupsOf(directory))
                && context.groups.values().stream().allMatch(group -> group.replica().isIntact());
    }

    private void vote(long nowNanos, PromotionState.Ballot ballot, PromotionState next) {
        if (!state.forbids(ballot)) askedNanos = OptionalLong.of(nowNanos);
        set(next);
    }

    private NodeReport report(long nowNanos) {
        KeyValueMachine first = context.first().state();
        SortedMap<GroupId, NodeReport.Cut> cuts = new TreeMap<>();
        for (GroupId group : StandbyContext.groupsOf(first.directory()))
            cuts.put(
                    group,
                    NodeReport.Cut.of(
                            context.groups.get(group).state(),
                            monitor.lagMillis(nowNanos, context.self, group)));
        SortedMap<GroupId, Long> revisions = new TreeMap<>();
        if (first.clusterVersion() >= ClusterVersion.WITH_REPORTED_REVISIONS)
            cuts.keySet()
                    .forEach(
                            group ->
                                    revisions.put(
                                            group, context.groups.get(group).state().revision()));
        return new NodeReport(
                first.directory().sites(),
                first.members().orElse(context.members()),
                cuts,
                revisions);
    }

    /** A plan is chosen. A node that has joined after it must not take it for its fence. */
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
        // A group's only voter never steps down, and a frozen node does not campaign after a start.
        boolean mayLead =
                hasJustFrozen
                        && context.groups.values().stream()
                                .anyMatch(
                                        group ->
                                                group.engine().members().isOnlyVoter(context.self));
        if (mayLead || now.pending(context.self).isPresent()) context.host.restart();
        else set(state);
    }
}
