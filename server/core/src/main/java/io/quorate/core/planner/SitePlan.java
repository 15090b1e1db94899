package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove.Reason;
import io.quorate.core.planner.NodeState.Health;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Plans the replica moves in one site (data center), and chooses each move's destination node. */
final class SitePlan {

    static final String PAUSED = "placement is paused";

    final SiteState site;
    final ClusterState cluster;

    /** The load on each node, including the effect of the moves planned so far. */
    final NodeLoads loads;

    /** The planned changes, at most one per group. The plans of all sites share this map. */
    private final SortedMap<GroupId, PlacementChange> changes;

    private final List<MovePlan.Obstacle> obstacles;

    SitePlan(
            SiteState site,
            SortedMap<GroupId, PlacementChange> changes,
            List<MovePlan.Obstacle> obstacles) {
        this.site = site;
        this.cluster = site.cluster();
        this.loads = new NodeLoads(cluster);
        this.changes = changes;
        this.obstacles = obstacles;
    }

    boolean isPaused() {
        return cluster.directory().placement().isPaused();
    }

    boolean hasChange(GroupId group) {
        return changes.containsKey(group);
    }

    void add(GroupId group, PlacementChange change) {
        changes.put(group, change);
    }

    void begin(WantedMove move, Optional<NodeId> to) {
        add(move.group(), move.replicas().begin(move, to));
        loads.add(move.group(), move.from(), to);
    }

    /** Records why a move cannot begin, for {@code kvctl placement} to show. */
    void block(WantedMove move, String why) {
        block(move.group(), move.reason(), why);
    }

    void block(GroupId group, Reason reason, String why) {
        obstacles.add(new MovePlan.Obstacle(group, reason, why));
    }

    /**
     * Chooses the best destination node for a move and begins the move, or records why the move
     * cannot begin now.
     */
    void moveToBest(WantedMove move) {
        List<NodeId> nodes = move.replicas().nodes();
        List<NodeId> staying = move.staying();
        List<NodeId> able = loads.targets(move.group(), staying, move.from());
        FailureDomains now = cluster.domains(nodes);
        List<NodeId> fitting =
                able.stream().filter(node -> cluster.domains(staying, node).covers(now)).toList();
        if (able.isEmpty()) {
            block(move, "no member can take the replica: " + loads.whyNone(nodes, move.group()));
        } else if (fitting.isEmpty()) {
            boolean isZone = cluster.domains(staying, able.getFirst()).zones() < now.zones();
            block(
                    move,
                    "each member that can take the replica would leave the group "
                            + (isZone ? "in fewer zones" : "on fewer hosts"));
        } else {
            // The candidates are the nodes that would spread the group over the most zones and
            // hosts. A repair is urgent, so it takes any candidate that is not busy with another
            // move. Other moves accept only the candidates with the fewest replicas, and wait if
            // those are all busy.
            FailureDomains best = cluster.domains(staying, fitting.getFirst());
            boolean isRepair = move.reason() == Reason.REPAIR;
            Optional<NodeId> free =
                    fitting.stream()
                            .filter(node ->
                                    cluster.domains(staying, node).equals(best)
                                            && !loads.isBusy(node))
                            .filter(node ->
                                    isRepair
                                            || loads.replicas(node)
                                                    == loads.replicas(fitting.getFirst()))
                            .findFirst();
            if (free.isPresent() && (isRepair || move.from().filter(loads::isBusy).isEmpty()))
                begin(move, free);
            else block(move, "it waits for other moves to end");
        }
    }

    boolean isStalled(NodeId node) {
        return cluster.health(node).compareTo(Health.STALLED) >= 0;
    }

    boolean isDead(NodeId node) {
        return cluster.health(node) == Health.DEAD;
    }

    boolean isLostAsTarget(NodeId target) {
        return isStalled(target)
                || cluster.isDraining(target)
                || cluster.nodes().get(target).disk().isFull();
    }
}
