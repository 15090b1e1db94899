package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Command;
import io.quorate.core.command.Partition;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.ReplicaSetSync.Progress;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Zones;
import io.quorate.core.planner.ClusterState;
import io.quorate.core.planner.DiskUsage;
import io.quorate.core.planner.LeaderPlanner;
import io.quorate.core.planner.MovePlan;
import io.quorate.core.planner.MovePlanner;
import io.quorate.core.planner.NodeState;
import io.quorate.core.planner.NodeState.Health;
import io.quorate.core.planner.VoterPlanner;
import io.quorate.replica.placement.NodeReports;
import io.quorate.replica.placement.PlacementHost;
import io.quorate.replica.placement.PlacementMessage;
import io.quorate.replica.placement.PlacementMessage.Leadership;
import io.quorate.replica.placement.PlacementStatus;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Runs placement on one node. Every node reports on its replicas. The leader of group 1 also ends
 * the moves that groups have decided, and proposes what the planners ask for. {@code
 * docs/internals/placement.md} has the protocol.
 */
public final class PlacementReconciler {

    /** A move is called off when its target has been silent for this long. A restart is faster. */
    private static final long STALLED_NANOS = 60_000_000_000L;

    private record SeenMove(long number, long sinceNanos) {}

    private final NodeId self;
    private final GroupScheduler scheduler;
    private final GroupReconciler reconciler;
    private final SortedMap<GroupId, ManagedGroup> groups;
    private final PlacementHost host;
    private final NodeReports reports;
    private final PlacementReporter reporter;

    /** Since when each member is down. A new leader of group 1 starts these times again. */
    private final Map<NodeId, Long> downSinceNanos = new TreeMap<>();

    /** When this node first saw each group's open move. */
    private final Map<GroupId, SeenMove> seenMoves = new TreeMap<>();

    private List<MovePlan.Obstacle> plannedObstacles = List.of();
    private long ledTerm;
    private long plannedVersion;
    private long plannedNanos;
    private long transferredNanos;

    PlacementReconciler(
            NodeId self,
            GroupScheduler scheduler,
            GroupReconciler reconciler,
            SortedMap<GroupId, ManagedGroup> groups,
            PlacementHost host) {
        this.self = self;
        this.scheduler = scheduler;
        this.reconciler = reconciler;
        this.groups = groups;
        this.host = host;
        this.reports = new NodeReports(scheduler::nowNanos, this::isReachable, host.reportNanos());
        this.reporter = new PlacementReporter(self, host, reports);
    }

    private boolean isReachable(NodeId node) {
        return scheduler.connected().contains(node) && !scheduler.dead().contains(node);
    }

    public NodeReports reports() {
        return reports;
    }

    void receive(GroupId group, NodeId from, PlacementMessage message) {
        switch (message) {
            case PlacementMessage.Report report -> {
                if (reconciler.first().engine.view().members().find(from).isPresent())
                    reports.add(from, report);
            }
            case PlacementMessage.TransferLeadership(NodeId to) -> transfer(group, to);
        }
    }

    private void transfer(GroupId group, NodeId to) {
        ManagedGroup managed = groups.get(group);
        if (managed == null || !managed.isIdleLeader()) return;
        if (managed.mayTransferTo(managed.engine.view().members().idOn(to)))
            managed.transferLeadership(to);
    }

    void reconcile(long nowNanos) {
        Directory directory = reconciler.directory();
        if (!directory.usesPlacement()) {
            reports.clear();
            downSinceNanos.clear();
            seenMoves.clear();
            plannedObstacles = List.of();
            return;
        }
        ManagedGroup first = reconciler.first();
        SortedSet<NodeId> members = first.engine.view().members().ids();
        reports.expect(members);
        reporter.report(nowNanos, directory, groups, reconciler.rings(), scheduler);
        if (first.engine.view().leads() && ledTerm != first.engine.view().round()) {
            ledTerm = first.engine.view().round();
            downSinceNanos.clear();
        }
        downSinceNanos.keySet().removeIf(node -> !members.contains(node) || reports.isUp(node));
        for (NodeId node : members) {
            if (!reports.isUp(node)) downSinceNanos.putIfAbsent(node, nowNanos);
        }
        noteMoves(nowNanos, directory);
        if (!first.engine.view().leads()) plannedObstacles = List.of();
        // A leader's state is current only when it has applied an entry of its own term.
        if (first.isIdleLeader() && first.state.applied().term() == ledTerm) lead(nowNanos, first);
    }

    private void noteMoves(long nowNanos, Directory directory) {
        Map<GroupId, SeenMove> before = new TreeMap<>(seenMoves);
        seenMoves.clear();
        for (KeyspaceLocation location : directory.locations()) {
            Optional<Long> number = openMove(location);
            if (number.isEmpty()) continue;
            SeenMove seen = before.get(location.group());
            boolean isSame = seen != null && seen.number == number.get();
            seenMoves.put(location.group(), isSame ? seen : new SeenMove(number.get(), nowNanos));
        }
    }

    /** A number that tells an open move from the one before. Rings do not count their moves. */
    private static Optional<Long> openMove(KeyspaceLocation location) {
        return location.placed()
                .filter(set -> set.move().isPresent())
                .map(ReplicaSet::moves)
                .or(() ->
                        location.ring()
                                .filter(Ring::isChanging)
                                .map(ring -> (long) ring.goal().replicas().hashCode()));
    }

    /** The placement as this node sees it. This runs the planner, to learn the obstacles. */
    public PlacementStatus status() {
        ClusterState cluster = clusterState();
        return PlacementStatus.of(
                cluster, MovePlanner.plan(cluster).obstacles(), reports, this::moveAgeNanos);
    }

    /** Like {@link #status}, but empty if the cluster does not use placement, or has not begun. */
    public PlacementStatus statusIfUsed() {
        return isUsed() ? status() : PlacementStatus.NONE;
    }

    /**
     * Like {@link #statusIfUsed}, but cheap: only group 1's leader has obstacles, from its last
     * plan.
     */
    public PlacementStatus sample() {
        return isUsed()
                ? PlacementStatus.of(clusterState(), plannedObstacles, reports, this::moveAgeNanos)
                : PlacementStatus.NONE;
    }

    private boolean isUsed() {
        return groups.containsKey(GroupId.FIRST) && reconciler.directory().usesPlacement();
    }

    private long moveAgeNanos(GroupId group) {
        SeenMove seen = seenMoves.get(group);
        return seen == null ? 0 : scheduler.nowNanos() - seen.sinceNanos;
    }

    private void lead(long nowNanos, ManagedGroup first) {
        Directory directory = first.state.directory();
        for (KeyspaceLocation location : directory.locations())
            deletion(location, first)
                    .or(() -> location.placed().flatMap(set -> conclusion(location, set)))
                    .ifPresent(first::propose);
        // A removed member is no longer draining, so that the cluster can stop using placement.
        for (NodeId node : directory.placement().draining()) {
            if (first.state.members().filter(members -> members.isRemoved(node)).isPresent())
                first.propose(
                        new Command.ChangePlacement(new PlacementChange.SetDraining(node, false)));
        }
        boolean isDue =
                directory.version() != plannedVersion
                        || Math.abs(nowNanos - plannedNanos) >= host.reportNanos() / 2;
        if (first.hasOpenRequest() || !isDue || !directory.zones().equals(reconciler.zones()))
            return;
        plannedVersion = directory.version();
        plannedNanos = nowNanos;
        ClusterState cluster = clusterState();
        MovePlan plan = MovePlanner.plan(cluster);
        plannedObstacles = plan.obstacles();
        for (PlacementChange change : plan.changes())
            first.propose(new Command.ChangePlacement(change));
        long switchover = cluster.members().switchovers() + 1;
        VoterPlanner.plan(cluster)
                .ifPresent(voters ->
                        first.change(new MembershipChange.Switchover(voters, switchover)));
        // The reports must show the last transfers before more are planned.
        if (Math.abs(nowNanos - transferredNanos) < host.reportNanos()) return;
        transferredNanos = nowNanos;
        for (LeaderPlanner.Transfer its : LeaderPlanner.plan(cluster)) {
            if (its.from().equals(self)) transfer(its.group(), its.to());
            else
                host.send(
                        its.group(), its.from(), new PlacementMessage.TransferLeadership(its.to()));
        }
    }

    /**
     * The entry that removes a keyspace from the directory, once its groups have deleted it. If
     * only some partitions have, as in a backup from the middle of a deletion, the others are told
     * to.
     */
    private Optional<Command> deletion(KeyspaceLocation location, ManagedGroup first) {
        int keyspace = location.keyspace().id();
        Optional<Command> removal = Optional.of(new Command.DeleteKeyspace(keyspace));
        Optional<Partition> partition = location.partition();
        if (partition.isEmpty()) return removal.filter(_ -> isDeleted(location));
        if (!partition.get().isDeleting())
            return isDeleted(location)
                    ? Optional.of(
                            new Command.ChangePlacement(
                                    new PlacementChange.DeletePartitions(keyspace)))
                    : Optional.empty();
        if (partition.get().index() > 0) return Optional.empty();
        Members cluster = first.engine.view().members();
        return removal.filter(_ ->
                first.state.directory().allOf(location).stream()
                        .allMatch(its ->
                                isDeleted(its)
                                        || its.placed().orElseThrow().hasNoMajorityIn(cluster)));
    }

    private boolean isDeleted(KeyspaceLocation location) {
        return location.placed()
                .flatMap(set -> reports.lastLeader(location.group(), set))
                .filter(leader -> leader.report().contents().isEmpty())
                .isPresent();
    }

    /** The entry that records how a group has ended its move. */
    private Optional<Command> conclusion(KeyspaceLocation location, ReplicaSet set) {
        return reports.lastLeader(location.group(), set)
                .map(NodeReports.Leader::report)
                .filter(its -> set.move().isPresent() && its.move() == set.moves())
                .map(Leadership::progress)
                .filter(Progress::isFinal)
                .map(end ->
                        new PlacementChange.EndMove(
                                location.group(), set.moves(), end == Progress.FINISHED))
                .map(Command.ChangePlacement::new);
    }

    /** The cluster as this node sees it now. */
    public ClusterState clusterState() {
        Directory directory = reconciler.directory();
        Members members = reconciler.first().engine.view().members();
        Zones zones = reconciler.zones();
        SortedMap<NodeId, NodeState> nodes = new TreeMap<>();
        for (Member member : members.members()) {
            NodeId id = member.id();
            DiskUsage disk =
                    reports.of(id).map(PlacementMessage.Report::disk).orElse(DiskUsage.UNKNOWN);
            int capacity = Math.min(host.capacity(id), 1 + Directory.LOCATIONS_MAX);
            nodes.put(
                    id,
                    new NodeState(
                            id,
                            host.siteOf(id).orElse(directory.sites().of(id)),
                            zones.of(id),
                            host.hostOf(member),
                            health(id),
                            disk,
                            capacity));
        }
        SortedMap<GroupId, ClusterState.Group> led = new TreeMap<>();
        for (KeyspaceLocation location : directory.locations()) {
            GroupId group = location.group();
            location.placed()
                    .flatMap(set -> reports.leader(group, set))
                    .ifPresent(leader ->
                            led.put(
                                    group,
                                    new ClusterState.Group(
                                            leader.node(),
                                            reports.storeBytes(leader.node(), group),
                                            leader.report().voters())));
        }
        SortedMap<GroupId, Long> ringBytes = new TreeMap<>();
        directory
                .rings()
                .forEach((id, ring) ->
                        ringBytes.put(
                                id,
                                ring.holders().stream()
                                        .mapToLong(node -> reports.storeBytes(node, id))
                                        .max()
                                        .orElse(0)));
        return new ClusterState(directory, members, nodes, led, ringBytes);
    }

    private Health health(NodeId node) {
        if (reports.isUp(node)) return Health.UP;
        long nowNanos = scheduler.nowNanos();
        long downNanos = nowNanos - downSinceNanos.getOrDefault(node, nowNanos);
        if (downNanos >= host.repairAfterNanos()) return Health.DEAD;
        return downNanos >= STALLED_NANOS ? Health.STALLED : Health.DOWN;
    }

    /** The connected nodes, without those that report that they have lost contact with group 1. */
    Set<NodeId> inContactWithFirstGroup() {
        var nodes = new TreeSet<>(scheduler.connected());
        nodes.removeIf(reports::isCutOff);
        return nodes;
    }
}
