package io.quorate.replica.placement;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.ReplicaSetSync.Progress;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementSettings;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.planner.ClusterState;
import io.quorate.core.planner.MovePlan;
import io.quorate.core.planner.NodeState;
import io.quorate.core.planner.RingMove;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Where the placed groups and rings are, as one node sees it, for operators. All ids are those of
 * nodes.
 */
public record PlacementStatus(
        PlacementSettings settings, List<Node> nodes, List<Group> groups, List<Group> rings) {

    /** The status of a cluster that does not use placement. */
    public static final PlacementStatus NONE =
            new PlacementStatus(PlacementSettings.NONE, List.of(), List.of(), List.of());

    /** A member. {@code isVoter} says whether it votes in group 1. */
    public record Node(NodeState state, boolean isVoter, boolean isDraining) {}

    /**
     * A placed group or a ring.
     *
     * @param replicas its nodes, without the one that a move is filling
     * @param learners those of them whose replicas have no vote
     * @param copiesUp how many of the others are up
     * @param obstacle why the group needs a move and has none
     */
    public record Group(
            GroupId id,
            String keyspace,
            int copies,
            SortedSet<NodeId> replicas,
            SortedSet<NodeId> learners,
            int copiesUp,
            Optional<NodeId> leader,
            long bytes,
            Optional<Move> move,
            Optional<MovePlan.Obstacle> obstacle,
            Optional<PartitionReport> partition) {

        public boolean lacksCopies() {
            return copiesUp < copies;
        }
    }

    /** A partition's number, and what its leader last reported. */
    public record PartitionReport(int index, Optional<PlacementMessage.Contents> contents) {}

    /**
     * An open move.
     *
     * @param reason the word of a {@link ReplicaMove.Reason}, or {@code alteration} for a ring
     * @param copiedBytes the size of the new replica's store
     * @param ageNanos for how long this node has known the move
     */
    public record Move(
            Optional<NodeId> from,
            Optional<NodeId> to,
            String reason,
            boolean isCancelled,
            Progress progress,
            long copiedBytes,
            long ageNanos) {}

    public static PlacementStatus of(
            ClusterState cluster,
            List<MovePlan.Obstacle> found,
            NodeReports reports,
            ToLongFunction<GroupId> moveAgeNanos) {
        PlacementSettings settings = cluster.directory().placement();
        List<Node> nodes =
                cluster.nodes().values().stream()
                        .map(node ->
                                new Node(
                                        node,
                                        cluster.members().hasVote(node.id()),
                                        settings.draining().contains(node.id())))
                        .toList();
        Map<GroupId, MovePlan.Obstacle> obstacles = new TreeMap<>();
        found.forEach(its -> obstacles.putIfAbsent(its.group(), its));
        List<Group> groups = new ArrayList<>();
        List<Group> rings = new ArrayList<>();
        for (KeyspaceLocation location : cluster.directory().locations()) {
            GroupId id = location.group();
            Optional<MovePlan.Obstacle> obstacle = Optional.ofNullable(obstacles.get(id));
            long ageNanos = moveAgeNanos.applyAsLong(id);
            if (location.ring().isPresent() && cluster.directory().usesPlacement())
                rings.add(ring(location, cluster, reports, ageNanos, obstacle));
            if (location.placed().isEmpty()) continue;
            ReplicaSet set = location.placed().get();

            Optional<NodeReports.Leader> leader = reports.lastLeader(id, set);
            Optional<NodeId> last = leader.map(NodeReports.Leader::node);
            var contents = leader.flatMap(its -> its.report().contents());
            groups.add(
                    new Group(
                            id,
                            location.keyspace().name(),
                            set.copies(),
                            NodeId.nodesOf(set.replicas()),
                            NodeId.nodesOf(set.learners()),
                            (int)
                                    NodeId.nodesOf(set.voters()).stream()
                                            .filter(cluster::isUp)
                                            .count(),
                            Optional.ofNullable(cluster.groups().get(id))
                                    .map(ClusterState.Group::leader),
                            storeBytes(reports, last, id),
                            set.move().map(_ -> move(id, set, reports, ageNanos)),
                            obstacle,
                            location.partition()
                                    .map(its -> new PartitionReport(its.index(), contents))));
        }
        return new PlacementStatus(settings, nodes, groups, rings);
    }

    private static Group ring(
            KeyspaceLocation location,
            ClusterState cluster,
            NodeReports reports,
            long ageNanos,
            Optional<MovePlan.Obstacle> obstacle) {
        Ring ring = location.ring().orElseThrow();
        var change = RingMove.of(ring);
        Optional<NodeId> to = change.joining().stream().findFirst();
        Progress progress = ring.joining().isEmpty() ? Progress.WAITING : Progress.COPYING;
        var move =
                new Move(
                        change.leaving().stream().findFirst(),
                        to,
                        "alteration",
                        false,
                        to.isEmpty() ? Progress.SWITCHING : progress,
                        storeBytes(reports, to, location.group()),
                        ageNanos);
        return new Group(
                location.group(),
                location.keyspace().name(),
                ring.goal().settings().copies(),
                change.sources(),
                new TreeSet<>(),
                (int) change.sources().stream().filter(cluster::isUp).count(),
                Optional.empty(),
                cluster.bytes(location.group()),
                Optional.of(move).filter(its -> its.from.isPresent() || its.to.isPresent()),
                obstacle,
                Optional.empty());
    }

    private static Move move(GroupId group, ReplicaSet set, NodeReports reports, long ageNanos) {
        ReplicaMove move = set.move().orElseThrow();
        Optional<NodeId> to = move.added().map(NodeId::node);
        Progress progress =
                reports.lastLeader(group, set)
                        .map(NodeReports.Leader::report)
                        .filter(its -> its.move() == set.moves())
                        .map(PlacementMessage.Leadership::progress)
                        .orElse(Progress.WAITING);
        return new Move(
                move.old().map(NodeId::node),
                to,
                move.reason().word(),
                move.isCancelled(),
                progress,
                storeBytes(reports, to, group),
                ageNanos);
    }

    private static long storeBytes(NodeReports reports, Optional<NodeId> node, GroupId group) {
        return node.map(its -> reports.storeBytes(its, group)).orElse(0L);
    }

    /** The placed groups, and then the rings. */
    public Stream<Group> groupsAndRings() {
        return Stream.concat(groups.stream(), rings.stream());
    }

    public long count(Predicate<Group> condition) {
        return groups.stream().filter(condition).count();
    }
}
