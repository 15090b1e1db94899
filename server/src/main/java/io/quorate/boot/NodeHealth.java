package io.quorate.boot;

import io.quorate.adapter.metrics.RingSample;
import io.quorate.boot.console.RecentEvents;
import io.quorate.core.NodeId;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.engine.GroupId;
import io.quorate.core.planner.NodeState;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.node.RemovalGuard;
import io.quorate.replica.node.StartupGate;
import io.quorate.replica.node.StartupGate.Progress;
import io.quorate.replica.placement.PlacementStatus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks this node's problems in all groups and rings, for the probes, the status and the log. Runs
 * on the event loop.
 */
final class NodeHealth {

    private static final Logger LOG = LoggerFactory.getLogger(NodeHealth.class);

    /** The minimum time between two checks of a starting node's progress. */
    private static final long CHECK_NANOS = 100_000_000;

    static final String DISK_HANGS = "the disk hangs";

    private final NodeId self;
    private final ReplicaRegistry replicas;
    private final GroupReconciler reconciler;
    private final GroupScheduler scheduler;
    private final RemovalGuard removal;
    private final RecentEvents events;
    private final StartupGate gate = new StartupGate();
    private long nowNanos;
    private long nextCheckNanos = Long.MIN_VALUE;
    private boolean wasDiskStalled;

    NodeHealth(
            NodeId self,
            ReplicaRegistry replicas,
            GroupReconciler reconciler,
            GroupScheduler scheduler,
            RemovalGuard removal,
            RecentEvents events) {
        this.self = self;
        this.replicas = replicas;
        this.reconciler = reconciler;
        this.scheduler = scheduler;
        this.removal = removal;
        this.events = events;
    }

    /** Whether the journal's disk has stalled. Any thread may call this. */
    boolean isDiskStalled() {
        return scheduler.isDiskStalled();
    }

    /** Logs disk stalls and tracks catch-up after a start. Called in each event loop iteration. */
    void check(long now) {
        nowNanos = now;
        if (wasDiskStalled != scheduler.isDiskStalled()) reportDisk();
        if (gate.isOpen() || now < nextCheckNanos) return;
        nextCheckNanos = now + CHECK_NANOS;
        updateGate(new TreeMap<>());
    }

    private void reportDisk() {
        wasDiskStalled = !wasDiskStalled;
        if (wasDiskStalled) {
            LOG.error("the disk hangs: the journal has made nothing durable for a second");
            events.add(RecentEvents.Kind.ALARM, "this node's disk hangs");
        } else {
            LOG.info("the disk no longer hangs");
        }
    }

    /**
     * Marks group 1 as caught up after startup. Called once a linearizable read in that group has
     * succeeded, which proves that this node's list of keyspaces is current.
     */
    void confirmFirstGroup() {
        if (!gate.isOpen()) updateGate(new TreeMap<>(Map.of(GroupId.FIRST, Progress.CAUGHT_UP)));
    }

    private void updateGate(SortedMap<GroupId, Progress> all) {
        all.computeIfAbsent(GroupId.FIRST, this::progress);
        for (KeyspaceLocation location : reconciler.directory().locations()) {
            // Nothing depends on a replica that a move is still filling.
            if (location.placed().stream()
                    .allMatch(set -> NodeId.nodesOf(set.replicas()).contains(self)))
                all.put(location.group(), progress(location.group()));
        }
        gate.update(nowNanos, all);
        if (gate.isOpen()) LOG.info("caught up in every group and ring that can serve");
    }

    private Progress progress(GroupId group) {
        if (replicas.withoutDescriptors.contains(group)) return Progress.UNAVAILABLE;
        return replicas.find(group).map(HostedReplica::progress).orElse(Progress.BEHIND);
    }

    /** Why this node is not ready: a stalled disk, fencing, or catch-up. Empty if it is ready. */
    Optional<String> whyNotReady() {
        if (scheduler.isDiskStalled()) return Optional.of(DISK_HANGS);
        Optional<Failure.Fenced> fence = fence();
        if (fence.isPresent()) return Optional.of("this node " + fence.get().why());
        if (gate.awaited().isEmpty()) return Optional.empty();
        List<String> names = gate.awaited().stream().map(this::name).toList();
        return Optional.of("this node is catching up in " + String.join(", ", names));
    }

    private Optional<Failure.Fenced> fence() {
        return scheduler.fence().or(removal::fence);
    }

    /** Whether this node can serve any keyspace stored outside group 1. */
    boolean servesOtherKeyspace() {
        if (scheduler.isRefusing() || whyNotReady().isPresent()) return false;
        return reconciler.directory().locations().stream().anyMatch(this::canServe);
    }

    private boolean canServe(KeyspaceLocation location) {
        GroupId group = location.group();
        return replicas.find(group).filter(HostedReplica::canServe).isPresent()
                || location.placed()
                        .flatMap(set -> reconciler.placement().reports().leader(group, set))
                        .isPresent();
    }

    /**
     * This node's own problems, and the shortages of replicas that it sees. Each is a phrase that
     * follows the member's name in status output.
     */
    List<String> problems() {
        List<String> problems = new ArrayList<>(ownProblems());
        replicas.ofKind(HostedRing.class).forEach(ring -> addShortage(ring.stats(), problems));
        if (replicas.first().served().engineView().leads()
                && reconciler.directory().hasPlacedGroups())
            addShortages(reconciler.placement().sample(), problems);
        return List.copyOf(problems);
    }

    /** The problems of this node's disk and replicas, without those that other members cause. */
    List<String> ownProblems() {
        List<String> problems = new ArrayList<>();
        if (!scheduler.hasSpace()) problems.add(ReplicaHealth.DISK_FULL.predicate());
        if (scheduler.isDiskStalled()) problems.add(ReplicaHealth.DISK_STALLED.predicate());
        fence().map(Failure.Fenced::why).ifPresent(problems::add);
        for (GroupId group : replicas.withoutDescriptors)
            problems.add("may open too few files for " + name(group));
        replicas.ofKind(HostedGroup.class).forEach(group -> addProblems(group, problems));
        replicas.ofKind(HostedRing.class).forEach(ring -> addProblems(ring.stats(), problems));
        for (GroupId group : gate.awaited()) {
            if (!group.isFirst()) problems.add(describe(group, ReplicaHealth.BEHIND));
        }
        return problems.stream().distinct().toList();
    }

    /** Group 1's leader speaks for the placed groups, whose own nodes may all be down. */
    private static void addShortages(PlacementStatus placement, List<String> problems) {
        long lacking = placement.count(PlacementStatus.Group::lacksCopies);
        long leaderless = placement.count(group -> group.leader().isEmpty() && group.lacksCopies());
        if (lacking > 0)
            problems.add(
                    "counts too few copies in "
                            + groups(lacking)
                            + withoutDown(placement)
                            + ": see 'kvctl placement'");
        if (leaderless > 0) problems.add("knows no leader of " + groups(leaderless));
    }

    private static String withoutDown(PlacementStatus placement) {
        List<NodeId> down =
                placement.nodes().stream()
                        .map(PlacementStatus.Node::state)
                        .filter(node -> !node.isUp())
                        .map(NodeState::id)
                        .toList();
        return down.isEmpty() ? "" : ", without " + NodeId.join(down);
    }

    private static String groups(long count) {
        return count + (count == 1 ? " placed group" : " placed groups");
    }

    private void addProblems(HostedGroup group, List<String> problems) {
        switch (group.health()) {
            case FIT, DISK_FULL, DISK_STALLED, STOPPING -> {}
            case DIVIDED, BEHIND, STORE_STALLED, CORRUPT ->
                    problems.add(describe(group.served().id(), group.health()));
        }
    }

    private void addProblems(RingSample ring, List<String> problems) {
        ReplicaCondition condition = ring.status().condition();
        if (condition == ReplicaCondition.JOINING)
            problems.add(describe(ring.id(), ReplicaHealth.BEHIND));
        if (condition == ReplicaCondition.DAMAGED)
            problems.add(describe(ring.id(), ReplicaHealth.CORRUPT));
    }

    private void addShortage(RingSample ring, List<String> problems) {
        long up = ring.replicasUp(scheduler.dead());
        if (up >= ring.replicasNeeded()) return;
        problems.add(
                "reaches %d of the %d replicas that %s needs"
                        .formatted(up, ring.replicasNeeded(), name(ring.id())));
    }

    private String describe(GroupId group, ReplicaHealth health) {
        return health.predicate() + (group.isFirst() ? "" : " in " + name(group));
    }

    private String name(GroupId group) {
        return reconciler
                .directory()
                .find(group)
                .filter(location -> location.ring().isPresent())
                .map(location -> "keyspace " + location.keyspace().name())
                .orElse("group " + group.value());
    }
}
