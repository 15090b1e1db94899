package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Placement;
import io.quorate.core.placement.ReplicaSet;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reports the status of the sites to operators, and checks whether a switchover is safe now. */
record SiteInspector(StandbyContext context, SiteMonitor monitor, PromotionAcceptor acceptor) {

    /** The largest standby lag, in heartbeat periods, at which a switchover is allowed. */
    private static final int LAG_PERIODS_MAX = 6;

    /** Whether a node is a learner. With placement, those of the primary site keep their rings. */
    private boolean mustGiveUpRings(NodeId node) {
        Members cluster = context.members();
        Optional<String> site = context.siteOf(node);
        boolean isPrimary = cluster.voters().stream().map(context::siteOf).anyMatch(site::equals);
        return cluster.staysLearner(node)
                && !(isPrimary && context.host.directory().usesPlacement());
    }

    StandbyStatus status(Optional<String> fence) {
        Directory directory = context.host.directory();
        Members cluster = context.members();
        List<String> rings = new ArrayList<>();
        List<String> moving = new ArrayList<>();
        for (KeyspaceLocation location : directory.locations()) {
            if (location.ring().isEmpty()) continue;
            rings.add(location.keyspace().name());
            if (location.ring().get().holders().stream().anyMatch(this::mustGiveUpRings))
                moving.add(location.keyspace().name());
        }
        return new StandbyStatus(
                directory.sites().names().stream().map(this::describe).toList(),
                directory.sites().timeoutNanos(),
                fence,
                cluster.switchovers() > 0
                        && !(context.allGroups(this::hasSwitched)
                                && context.allPlaced(this::hasSwitched)),
                context.allGroups(this::isLed),
                rings,
                moving);
    }

    private boolean hasSwitched(StandbyContext.Group group) {
        if (context.host.directory().replicasOf(group.id()).isPresent()) return true;
        Members its = group.engine().members();
        return its.switchovers() == context.members().switchovers()
                && its.voters().equals(context.members().nextVoters())
                && !its.isJoint();
    }

    /** Whether a placed group votes only in sites that vote in group 1, or is lost. */
    private boolean hasSwitched(GroupId group, ReplicaSet set) {
        List<String> primary =
                context.members().nextVoters().stream().map(context.sites()::of).toList();
        return context.host.reports().voters(group, set).stream()
                .filter(context.sites().byNode()::containsKey)
                .allMatch(node -> primary.contains(context.sites().of(node)));
    }

    private boolean isLed(StandbyContext.Group group) {
        return group.engine().leader().isPresent()
                && group.state().epoch() >= acceptor.promotedEpoch();
    }

    private StandbyStatus.Site describe(String site) {
        long now = context.host.nowNanos();
        Directory directory = context.host.directory();
        SortedSet<NodeId> members = directory.sites().members(site);
        boolean isPrimary =
                acceptor.mode() == StandbyMessage.Mode.FENCED
                        ? acceptor.state().plan().orElseThrow().site().equals(site)
                        : !Collections.disjoint(members, context.members().voters());
        List<StandbyStatus.Node> nodes =
                members.stream().map(node -> new StandbyStatus.Node(node, mode(node))).toList();
        if (isPrimary) return new StandbyStatus.Site(site, true, nodes, List.of());
        List<StandbyStatus.Lag> lags = new ArrayList<>();
        for (GroupId group : StandbyContext.groupsOf(directory)) {
            String keyspace = StandbyStatus.keyspaceOf(directory, group);
            lags.add(new StandbyStatus.Lag(group, keyspace, monitor.lagMillis(now, site, group)));
        }
        return new StandbyStatus.Site(site, false, nodes, lags);
    }

    private Optional<StandbyMessage.Mode> mode(NodeId node) {
        if (node.equals(context.self)) return Optional.of(acceptor.mode());
        if (!monitor.isUp(context.host.nowNanos(), node)
                || !context.host.connected().contains(node)) return Optional.empty();
        return monitor.last(node).map(StandbyMessage.Heartbeat::mode);
    }

    /** The members of a site, without those that are being removed. */
    private SortedSet<NodeId> members(String site) {
        SortedSet<NodeId> members = context.sites().members(site);
        members.retainAll(context.members().target().ids());
        return members;
    }

    /**
     * The voters of group 1 after a switchover to a site. These are all its members. With placed
     * groups, a large site has only some, spread over the zones.
     */
    SortedSet<NodeId> voters(String site) {
        SortedSet<NodeId> members = members(site);
        Directory directory = context.host.directory();
        if (!directory.usesPlacement()) return members;
        SortedSet<NodeId> now = context.members().nextVoters();
        var voters = new TreeSet<>(members);
        voters.retainAll(now);
        if (voters.equals(now)) return voters;
        int count = directory.placement().votersAmong(members.size(), now.size());
        members.removeAll(voters);
        voters.addAll(new Placement(directory.zones(), 0).add(count, voters, members));
        return voters;
    }

    /** Why a switchover to a site is unsafe now, as a message; empty if it is safe. */
    Optional<String> whyNoSwitchover(String site) {
        SortedSet<NodeId> members = members(site);
        var missing = new TreeSet<>(context.members().target().ids());
        Optional<StandbyMessage.Mode> active = Optional.of(StandbyMessage.Mode.ACTIVE);
        missing.removeIf(node -> !context.isIn(site, node));
        missing.removeIf(node -> members.contains(node) && mode(node).equals(active));
        if (!missing.isEmpty()) {
            String why = "members that are down, frozen or still joining: " + NodeId.join(missing);
            return Optional.of("site " + site + " lacks " + why);
        }
        if (members.isEmpty())
            return context.whyNoSite(site)
                    .or(() -> Optional.of("site " + site + " has no members left"));
        return whyLagging(site).or(() -> whyTooSmall(site, members.size()));
    }

    private Optional<String> whyLagging(String site) {
        long now = context.host.nowNanos();
        long lagMillisMax = LAG_PERIODS_MAX * context.config.periodNanos() / 1_000_000;
        for (GroupId group : StandbyContext.groupsOf(context.host.directory())) {
            for (NodeId node : learners(site, group)) {
                Optional<Long> lag = monitor.lagMillis(now, node, group);
                if (lag.filter(millis -> millis <= lagMillisMax).isPresent()) continue;
                String keyspace = StandbyStatus.keyspaceOf(context.host.directory(), group);
                String time = lag.map(millis -> millis / 1_000 + " s").orElse("an unknown time");
                String why = node + " lags in keyspace " + keyspace + " by " + time;
                return Optional.of(why + ": wait until it has caught up");
            }
        }
        return Optional.empty();
    }

    /** The members of a site whose replicas of a group have no vote. */
    private SortedSet<NodeId> learners(String site, GroupId group) {
        SortedSet<NodeId> nodes = members(site);
        Optional<ReplicaSet> placed = context.host.directory().replicasOf(group);
        if (placed.isPresent()) nodes.retainAll(NodeId.nodesOf(placed.get().learners()));
        else if (context.groups.containsKey(group))
            nodes.removeAll(context.groups.get(group).engine().members().voters());
        return nodes;
    }

    private Optional<String> whyTooSmall(String site, int size) {
        for (KeyspaceLocation location : context.host.directory().locations()) {
            if (location.isLost()) continue;
            int copies =
                    location.ring()
                            .map(ring -> ring.goal().settings().copies())
                            .or(() -> location.placed().map(ReplicaSet::copies))
                            .orElse(0);
            String needs = "keyspace " + location.keyspace().name() + " has " + copies + " copies";
            if (copies > size) {
                String remedy =
                        location.ring().isPresent() ? "alter the keyspace" : "lower its copies";
                return Optional.of(
                        needs
                                + ", and site "
                                + site
                                + " lacks members for them: add some, or "
                                + remedy);
            }
            if (location.placed().isPresent()
                    && context.holders(site, location.group()).size() < copies)
                return Optional.of(
                        needs + ", and site " + site + " lacks some: see 'kvctl placement'");
        }
        return Optional.empty();
    }
}
