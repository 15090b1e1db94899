package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Command;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.replica.placement.PlacementStatus;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks that the planner comes to rest when the faults are over. Each placed group then has the
 * members that the directory names, and its copies on live members, unless too few can take them.
 */
final class PlacementConvergence {

    /** Longer than any node needs to count as dead, and than several rounds of reports. */
    private static final long REST_NANOS = 4_500_000_000L;

    private static final long RETRY_NANOS = 200_000_000;

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final World world;
    private long version;
    private Members members = Members.NONE;
    private long restsSinceNanos;
    private long nextRequestNanos;

    PlacementConvergence(SimulatedGroups groups, SimulatedCluster cluster) {
        this.groups = groups;
        this.cluster = cluster;
        world = groups.first().world();
    }

    /** The operator ends a pause, so that the planner may repair. */
    void resume() {
        new ProgressWaiter(groups.first(), cluster).until("an end of the pause", () -> !isPaused());
    }

    private boolean isPaused() {
        if (!groups.directory().current().placement().isPaused()) return false;
        if (world.nowNanos() < nextRequestNanos) return true;
        nextRequestNanos = world.nowNanos() + RETRY_NANOS;
        var resume = new Command.ChangePlacement(new PlacementChange.SetPaused(false));
        cluster.leader().ifPresent(leader -> leader.propose(GroupId.FIRST, resume, () -> {}));
        return true;
    }

    void requireRest() {
        try {
            new ProgressWaiter(groups.first(), cluster).until("a planner at rest", this::isAtRest);
        } catch (InvariantViolation restless) {
            throw new InvariantViolation(restless.getMessage() + describe(), restless);
        }
        for (KeyspaceLocation location : groups.directory().now())
            location.placed().ifPresent(set -> requireCopies(location.group(), set));
        if (groups.directory().current().usesPlacement())
            groups.directory().current().rings().forEach(this::requirePlaced);
        if (members.switchovers() > 0 && groups.standby().isEmpty())
            world.hit(Situation.VOTE_GIVEN_TO_A_LEARNER);
    }

    private String describe() {
        var text = new StringBuilder();
        for (KeyspaceLocation location : groups.directory().now())
            location.placed()
                    .ifPresent(set ->
                            text.append(
                                    "\n"
                                            + location.group()
                                            + " "
                                            + set
                                            + "\n  "
                                            + groups.of(location.group())
                                                    .memberships()
                                                    .committedMembers()));
        groups.directory()
                .current()
                .rings()
                .forEach((id, ring) -> text.append("\n" + id + " " + ring + " " + ring.target()));
        return text.toString();
    }

    private boolean isAtRest() {
        Directory directory = groups.directory().current();
        Members now = groups.first().memberships().committedMembers();
        boolean isBusy =
                isPaused()
                        || now.isChanging()
                        || directory.locations().stream().anyMatch(this::isMoving);
        if (isBusy || directory.version() != version || !now.equals(members))
            restsSinceNanos = world.nowNanos();
        version = directory.version();
        members = now;
        return world.nowNanos() - restsSinceNanos >= REST_NANOS;
    }

    private boolean isMoving(KeyspaceLocation location) {
        if (location.placed().isEmpty()) return location.ring().filter(this::isMoving).isPresent();
        ReplicaSet set = location.placed().get();
        Members own = groups.of(location.group()).memberships().committedMembers();
        return set.move().isPresent()
                || isLedByNonMember(location.group())
                || own.isChanging()
                || !own.ids().equals(set.replicas())
                || !own.voters().equals(set.voters());
    }

    /**
     * A ring that waits for a removed member may need the operator; see {@link RingConvergence}.
     */
    private boolean isMoving(Ring ring) {
        return ring.isChanging() && members.ids().containsAll(ring.holders());
    }

    /** A node that has missed its removal hands over only after some seconds without group 1. */
    private boolean isLedByNonMember(GroupId group) {
        return cluster.hosts().stream()
                .filter(host -> members.find(host.id()).isEmpty())
                .flatMap(host -> host.replica(group).stream())
                .anyMatch(replica -> replica.engine().view().leads());
    }

    /**
     * A group that lacks a copy in a site, or has one on a draining node, must have a stated
     * obstacle. If the primary site has all its copies, they vote.
     */
    private void requireCopies(GroupId group, ReplicaSet set) {
        Map<String, List<NodeId>> sites = sites();
        String primary = primarySite();
        sites.forEach((site, nodes) -> {
            SortedSet<NodeId> held = set.nodes();
            held.removeIf(node ->
                    members.ids().contains(node) ? !nodes.contains(node) : !site.equals(primary));
            requireCopies(
                    group,
                    set,
                    held,
                    new TreeSet<>(nodes),
                    site.equals(primary) ? set.copies() : Math.min(set.copies(), nodes.size()));
        });
        SortedSet<NodeId> inPrimary = among(set.nodes(), sites.get(primary));
        InvariantViolation.require(
                inPrimary.size() != set.copies() || inPrimary.equals(NodeId.nodesOf(set.voters())),
                "%s rests with %s, and the primary site is %s",
                group,
                set,
                primary);
    }

    private void requireCopies(
            GroupId group,
            ReplicaSet set,
            SortedSet<NodeId> held,
            SortedSet<NodeId> site,
            int copies) {
        SortedSet<NodeId> usable = new TreeSet<>(site);
        usable.removeAll(groups.directory().current().placement().draining());
        if (held.size() == copies && usable.containsAll(held)) return;
        boolean isDrainOnly = site.containsAll(held) && held.size() == copies;
        InvariantViolation.require(
                hasObstacle(group)
                        && (isDrainOnly
                                || held.containsAll(usable)
                                || !usable.containsAll(among(held, site))),
                "%s rests with %s, and the status is %s",
                group,
                set,
                status());
    }

    /**
     * A ring that lacks a copy, or has one on a draining node or in a standby site, must have a
     * stated obstacle.
     */
    private void requirePlaced(GroupId id, Ring ring) {
        String primary = primarySite();
        boolean isPlaced =
                ring.replicas().stream()
                        .allMatch(node ->
                                groups.siteOf(node).equals(primary)
                                        && !groups.directory()
                                                .current()
                                                .placement()
                                                .draining()
                                                .contains(node));
        InvariantViolation.require(
                (isPlaced && ring.replicas().size() >= ring.settings().copies())
                        || ring.isChanging()
                        || hasObstacle(id),
                "%s rests with %s, and the status is %s",
                id,
                ring,
                status());
    }

    private Map<String, List<NodeId>> sites() {
        return members.ids().stream()
                .collect(Collectors.groupingBy(groups::siteOf, TreeMap::new, Collectors.toList()));
    }

    /** An operator may give votes to members of both sites. The one with the most is primary. */
    private String primarySite() {
        Map<String, List<NodeId>> sites = sites();
        return Collections.max(
                sites.keySet(),
                Comparator.comparingInt(site -> among(members.voters(), sites.get(site)).size()));
    }

    private Optional<PlacementStatus> status() {
        return cluster.leader()
                .flatMap(SimulatedHost::process)
                .map(process -> process.hosting().placement().status());
    }

    private boolean hasObstacle(GroupId group) {
        return status().stream()
                .flatMap(PlacementStatus::groupsAndRings)
                .filter(its -> its.id().equals(group))
                .allMatch(its -> its.obstacle().isPresent());
    }

    private static SortedSet<NodeId> among(SortedSet<NodeId> some, Collection<NodeId> others) {
        var common = new TreeSet<>(some);
        common.retainAll(others);
        return common;
    }
}
