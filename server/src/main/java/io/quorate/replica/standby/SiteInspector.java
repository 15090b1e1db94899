package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reports the status of the sites to operators, and checks whether a switchover is safe now. */
record SiteInspector(StandbyContext context, SiteMonitor monitor, PromotionAcceptor acceptor) {

    /** The largest standby lag, in heartbeat periods, at which a switchover is allowed. */
    private static final int LAG_PERIODS_MAX = 6;

    StandbyStatus status(Optional<String> fence) {
        Directory directory = context.host.directory();
        Members cluster = context.members();
        List<KeyspaceLocation> rings =
                directory.locations().stream().filter(it -> it.ring().isPresent()).toList();
        boolean isSwitching =
                context.groups.values().stream()
                        .map(group -> group.engine().members())
                        .anyMatch(
                                its ->
                                        its.switchovers() != cluster.switchovers()
                                                || !its.voters().equals(cluster.nextVoters())
                                                || its.isJoint());
        return new StandbyStatus(
                directory.sites().names().stream().map(this::describe).toList(),
                directory.sites().timeoutNanos(),
                fence,
                isSwitching && cluster.switchovers() > 0,
                context.groups.values().stream()
                        .allMatch(
                                group ->
                                        group.engine().leader().isPresent()
                                                && group.state().epoch()
                                                        >= acceptor.promotedEpoch()),
                rings.stream().map(it -> it.keyspace().name()).toList(),
                rings.stream()
                        .filter(
                                it ->
                                        it.ring().orElseThrow().holders().stream()
                                                .anyMatch(cluster::staysLearner))
                        .map(it -> it.keyspace().name())
                        .toList());
    }

    private StandbyStatus.Site describe(String site) {
        long now = context.host.nowNanos();
        Directory directory = context.host.directory();
        SortedSet<NodeId> members = directory.sites().members(site);
        boolean isPrimary =
                acceptor.mode() == StandbyMessage.Mode.FENCED
                        ? acceptor.state().plan().orElseThrow().site().equals(site)
                        : !Collections.disjoint(members, context.members().voters());
        List<GroupId> lagging = isPrimary ? List.of() : StandbyContext.groupsOf(directory);
        return new StandbyStatus.Site(
                site,
                isPrimary,
                members.stream().map(node -> new StandbyStatus.Node(node, mode(node))).toList(),
                lagging.stream()
                        .map(
                                group ->
                                        new StandbyStatus.Lag(
                                                group,
                                                StandbyStatus.keyspaceOf(directory, group),
                                                monitor.lagMillis(now, site, group)))
                        .toList());
    }

    private Optional<StandbyMessage.Mode> mode(NodeId node) {
        if (node.equals(context.self)) return Optional.of(acceptor.mode());
        return monitor.last(node)
                .filter(
                        _ ->
                                monitor.isUp(context.host.nowNanos(), node)
                                        && context.host.connected().contains(node))
                .map(StandbyMessage.Heartbeat::mode);
    }

    /** The members of a site, without those that are being removed. */
    SortedSet<NodeId> members(String site) {
        SortedSet<NodeId> members = context.sites().members(site);
        members.retainAll(context.members().target().ids());
        return members;
    }

    /** Why a switchover to a site is unsafe now, as a message; empty if it is safe. */
    Optional<String> whyNoSwitchover(String site) {
        SortedSet<NodeId> members = members(site);
        var missing = new TreeSet<>(context.members().target().ids());
        missing.removeIf(
                node ->
                        !context.isIn(site, node)
                                || (members.contains(node)
                                        && mode(node)
                                                .equals(Optional.of(StandbyMessage.Mode.ACTIVE))));
        if (!missing.isEmpty())
            return Optional.of(
                    "site "
                            + site
                            + " lacks members that are down, frozen or still joining: "
                            + NodeId.join(missing));
        if (members.isEmpty())
            return context.whyNoSite(site)
                    .or(() -> Optional.of("site " + site + " has no members left"));
        return whyLagging(members).or(() -> whyTooSmall(site, members.size()));
    }

    private Optional<String> whyLagging(SortedSet<NodeId> members) {
        long now = context.host.nowNanos();
        long lagMillisMax = LAG_PERIODS_MAX * context.config.periodNanos() / 1_000_000;
        for (StandbyContext.Group group : context.groups.values()) {
            for (NodeId node : members) {
                if (group.engine().members().voters().contains(node)) continue;
                Optional<Long> lag = monitor.lagMillis(now, node, group.id());
                if (lag.filter(millis -> millis <= lagMillisMax).isPresent()) continue;
                return Optional.of(
                        node
                                + " lags in keyspace "
                                + StandbyStatus.keyspaceOf(context.host.directory(), group.id())
                                + " by "
                                + lag.map(millis -> millis / 1_000 + " s").orElse("an unknown time")
                                + ": wait until it has caught up");
            }
        }
        return Optional.empty();
    }

    private Optional<String> whyTooSmall(String site, int size) {
        for (KeyspaceLocation location : context.host.directory().locations()) {
            int copies =
                    location.ring()
                            .map(
                                    ring ->
                                            ring.target()
                                                    .map(Ring.Target::settings)
                                                    .orElse(ring.settings())
                                                    .copies())
                            .orElse(0);
            if (copies > size)
                return Optional.of(
                        "keyspace "
                                + location.keyspace().name()
                                + " has "
                                + copies
                                + " copies, and site "
                                + site
                                + " lacks members for them: add some, or alter the keyspace");
        }
        return Optional.empty();
    }
}
