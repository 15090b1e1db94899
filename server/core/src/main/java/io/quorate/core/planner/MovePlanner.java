package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove.Reason;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Plans which replicas to move between nodes. This class finds the moves that are required, for
 * consensus groups and for quorum (leaderless) keyspaces. {@link ReplicaBalancer} then adds
 * optional moves that only improve the placement. Each site (data center) is planned separately,
 * the primary site first.
 *
 * <p>{@link Reason} lists the goals of placement, in order of priority. Each move improves one goal
 * without harming a more important goal, so the moves eventually end. No move leaves a group spread
 * over fewer zones or hosts than before, except the removal of a surplus replica.
 */
public final class MovePlanner {

    private final SitePlan plan;
    private final ClusterState cluster;
    private final NodeLoads loads;

    private MovePlanner(SitePlan plan) {
        this.plan = plan;
        this.cluster = plan.cluster;
        this.loads = plan.loads;
    }

    public static MovePlan plan(ClusterState cluster) {
        SortedMap<GroupId, PlacementChange> changes = new TreeMap<>();
        List<MovePlan.Obstacle> obstacles = new ArrayList<>();
        for (SiteState site : SiteState.of(cluster))
            new MovePlanner(new SitePlan(site, changes, obstacles)).planSite();
        return new MovePlan(List.copyOf(changes.values()), obstacles);
    }

    private void planSite() {
        List<WantedMove> required = new ArrayList<>();
        var balancer = new ReplicaBalancer(plan);
        for (var entry : cluster.directory().replicaSets().entrySet()) {
            if (plan.hasChange(entry.getKey())) continue;
            var group = GroupReplicas.of(plan, entry.getKey(), entry.getValue());
            if (!group.finishOpenWork()) continue;
            Optional<WantedMove> move = requiredMove(group);
            if (move.isPresent()) required.add(move.get());
            else if (group.isHealthy()) balancer.offer(group);
        }
        if (plan.site.isPrimary()) {
            for (var entry : cluster.directory().rings().entrySet()) {
                var ring = new RingReplicas(plan, entry.getKey(), entry.getValue());
                if (ring.finishOpenWork())
                    ring.moveIntoSite().or(() -> requiredMove(ring)).ifPresent(required::add);
            }
        }
        required.sort(Comparator.comparing(WantedMove::reason));
        required.forEach(this::begin);
        if (!plan.isPaused()) balancer.run();
    }

    /**
     * The move that a set of replicas needs most, if any. In order of priority: remove a surplus
     * replica, replace a dead one, add a missing one, or move one off a draining node.
     */
    private Optional<WantedMove> requiredMove(Replicas replicas) {
        List<NodeId> nodes = replicas.nodes();
        int surplus = replicas.surplus();
        if (surplus > 0)
            return Optional.of(
                    new WantedMove(replicas, Reason.COPIES, Optional.of(leastNeeded(replicas))));
        Optional<NodeId> dead =
                nodes.stream()
                        .filter(plan::isDead)
                        .min(Comparator.comparing(cluster.nodes()::containsKey));
        if (dead.isPresent()) return Optional.of(new WantedMove(replicas, Reason.REPAIR, dead));
        Optional<NodeId> draining =
                nodes.stream().filter(cluster::isDraining).min(Comparator.comparing(cluster::isUp));
        if (surplus < 0
                && (draining.isEmpty()
                        || !loads.targets(replicas.group(), nodes, Optional.empty()).isEmpty())) {
            Reason reason = plan.site.isPrimary() ? Reason.COPIES : Reason.STANDBY;
            return Optional.of(new WantedMove(replicas, reason, Optional.empty()));
        }
        return draining.map(node -> new WantedMove(replicas, Reason.DRAIN, Optional.of(node)));
    }

    /**
     * Chooses which replica to remove from a group that has too many. Learners are removed first.
     * If the leader ties with another candidate, the other candidate is removed.
     *
     * <p>Keeping the leader helps when the replicas' data has diverged. The operator can then
     * choose which copy survives, by making its replica the leader.
     */
    private NodeId leastNeeded(Replicas replicas) {
        List<NodeId> nodes = replicas.nodes();
        SortedSet<NodeId> learners = replicas.learners();
        ClusterState.Group led = cluster.groups().get(replicas.group());
        return Collections.max(
                nodes,
                Comparator.<NodeId, Boolean>comparing(learners::contains)
                        .thenComparing(cluster.byRemovalOrder(nodes))
                        .thenComparing(node -> led == null || !led.leader().equals(node))
                        .thenComparingInt(loads::replicas));
    }

    private void begin(WantedMove move) {
        Optional<String> wait = move.replicas().whyWait(move);
        if (wait.isPresent()) plan.block(move, wait.get());
        else if (move.replicas().surplus() > 0) plan.begin(move, Optional.empty());
        else plan.moveToBest(move);
    }
}
