package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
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

import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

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
        if (members.switchovers() > 0) world.hit(Situation.VOTE_GIVEN_TO_A_LEARNER);
    }

    private String describe() {
        var text = new StringBuilder();
        for (KeyspaceLocation location : groups.directory().now())
            location.placed()
                    .ifPresent(
                            set ->
                                    text.append(
                                            "\n"
                                                    + location.group()
                                                    + " "
                                                    + set
                                                    + "\n  "
                                                    + groups.of(location.group())
                                                            .memberships()
                                                            .committedMembers()));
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
        if (location.placed().isEmpty()) return false;
        ReplicaSet set = location.placed().get();
        Members own = groups.of(location.group()).memberships().committedMembers();
        return set.move().isPresent()
                || isLedByNonMember(location.group())
                || own.isChanging()
                || !own.ids().equals(set.replicas())
                || !own.voters().equals(set.replicas());
    }

    /** A node that has missed its removal hands over only after some seconds without group 1. */
    private boolean isLedByNonMember(GroupId group) {
        return cluster.hosts().stream()
                .filter(host -> members.find(host.id()).isEmpty())
                .flatMap(host -> host.replica(group).stream())
                .anyMatch(replica -> replica.engine().view().leads());
    }

    /** A group that lacks a copy, or has one on a draining node, must have a stated obstacle. */
    private void requireCopies(GroupId group, ReplicaSet set) {
        SortedSet<NodeId> usable = new TreeSet<>(members.ids());
        usable.removeAll(groups.directory().current().placement().draining());
        if (set.replicas().size() == set.copies() && usable.containsAll(set.nodes())) return;
        Optional<PlacementStatus> status =
                cluster.leader()
                        .flatMap(SimulatedHost::process)
                        .map(process -> process.hosting().placement().status());
        boolean hasObstacle =
                status.stream()
                        .flatMap(its -> its.groups().stream())
                        .filter(its -> its.id().equals(group))
                        .allMatch(its -> its.obstacle().isPresent());
        boolean isDrainOnly =
                members.ids().containsAll(set.nodes()) && set.replicas().size() == set.copies();
        InvariantViolation.require(
                hasObstacle
                        && (isDrainOnly
                                || set.nodes().containsAll(usable)
                                || !usable.containsAll(among(set.nodes(), members.ids()))),
                "%s rests with %s, and the status is %s",
                group,
                set,
                status);
    }

    private static SortedSet<NodeId> among(SortedSet<NodeId> some, SortedSet<NodeId> others) {
        var common = new TreeSet<>(some);
        common.retainAll(others);
        return common;
    }
}
