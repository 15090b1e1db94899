package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.ReplicaMove.Reason;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Plans the replica moves that improve the placement of healthy groups. These moves spread a group
 * over more zones and hosts, relieve full disks, and even out the number of replicas per node.
 */
final class ReplicaBalancer {

    private final SitePlan plan;
    private final ClusterState cluster;
    private final NodeLoads loads;

    /** The groups for which this plan can still add a move. Each group gets at most one move. */
    private final SortedMap<GroupId, GroupReplicas> movable = new TreeMap<>();

    ReplicaBalancer(SitePlan plan) {
        this.plan = plan;
        this.cluster = plan.cluster;
        this.loads = plan.loads;
    }

    /**
     * Makes a group a candidate for balancing. Call this only for a healthy group that has no
     * replica move in progress and requires none.
     */
    void offer(GroupReplicas group) {
        movable.put(group.group(), group);
    }

    void run() {
        widenSpreads();
        relieveDisks();
        balance();
    }

    /**
     * Plans one replica move for each group whose replicas could be spread over more zones or more
     * hosts.
     */
    private void widenSpreads() {
        FailureDomains widest = cluster.domains(cluster.nodes().keySet());
        for (GroupId group : List.copyOf(movable.keySet())) {
            List<NodeId> nodes = movable.get(group).nodes();
            FailureDomains now = cluster.domains(nodes);
            if (now.covers(
                    new FailureDomains(
                            Math.min(nodes.size(), widest.zones()),
                            Math.min(nodes.size(), widest.hosts())))) continue;
            nodes.stream()
                    .sorted(Comparator.comparingInt(loads::replicas).reversed())
                    .filter(from -> widensSpread(group, nodes, from))
                    .findFirst()
                    .ifPresent(from -> move(group, Reason.SPREAD, from));
        }
    }

    private boolean widensSpread(GroupId group, List<NodeId> nodes, NodeId from) {
        List<NodeId> staying = ClusterState.without(nodes, from);
        FailureDomains now = cluster.domains(nodes);
        if (now.equals(cluster.domains(staying).plusOne())) return false;
        return loads.targets(group, staying, Optional.of(from)).stream()
                .map(to -> cluster.domains(staying, to))
                .anyMatch(next -> next.covers(now) && !next.equals(now));
    }

    /** Moves replicas off the disks that are too full, the largest replicas first. */
    private void relieveDisks() {
        List<GroupId> largestFirst = new ArrayList<>(movable.keySet());
        largestFirst.sort(Comparator.comparingLong(cluster::bytes).reversed());
        for (GroupId group : largestFirst) {
            movable.get(group).nodes().stream()
                    .filter(node -> loads.needsRelief(node, group))
                    .findFirst()
                    .ifPresent(from -> move(group, Reason.DISK, from));
        }
    }

    private void move(GroupId group, Reason reason, NodeId from) {
        plan.moveToBest(new WantedMove(movable.remove(group), reason, Optional.of(from)));
    }

    /**
     * Moves replicas to the nodes with the fewest replicas. A move's source node must have at least
     * two more replicas than its target.
     */
    private void balance() {
        List<NodeId> emptiestFirst = new ArrayList<>(cluster.nodes().keySet());
        emptiestFirst.sort(Comparator.comparingInt(loads::replicas));
        // If a move must wait because its source or target is busy, its source node is reserved in
        // this set. The loop visits the emptiest targets first. Without the reservation, a fuller
        // target later in the loop could take the replica that the emptier target is waiting for.
        // That replica would then have to move a second time.
        Set<NodeId> promised = new TreeSet<>();
        int most = emptiestFirst.stream().mapToInt(loads::replicas).max().orElse(0);
        for (NodeId to : emptiestFirst) {
            if (loads.replicas(to) > most - 2 || loads.whyNot(to, 0).isPresent()) continue;
            List<WantedMove> offers = offersTo(to, promised);
            while (!loads.isBusy(to) && takeBest(offers, to)) offers = offersTo(to, promised);
            offers.forEach(offer -> promised.add(offer.from().orElseThrow()));
        }
    }

    /**
     * The possible moves to the given node that would even out the nodes' replica counts.
     *
     * @param promised nodes to skip as sources, because they are reserved for other moves
     */
    private List<WantedMove> offersTo(NodeId to, Set<NodeId> promised) {
        List<WantedMove> offers = new ArrayList<>();
        int least = loads.replicas(to) + 2;
        movable.forEach((group, replicas) -> {
            List<NodeId> nodes = replicas.nodes();
            for (NodeId from : nodes) {
                if (loads.replicas(from) < least || promised.contains(from) || nodes.contains(to))
                    continue;
                if (cluster.domains(ClusterState.without(nodes, from), to)
                                .covers(cluster.domains(nodes))
                        && loads.whyNot(to, cluster.bytes(group)).isEmpty())
                    offers.add(new WantedMove(replicas, Reason.BALANCE, Optional.of(from)));
            }
        });
        return offers;
    }

    /**
     * Picks one of the candidate moves in {@code offers}, and starts it. Only the moves from the
     * source nodes with the most replicas qualify. Among those, picks the smallest replica whose
     * source node is not busy with other moves. Returns false if there is no such move.
     */
    private boolean takeBest(List<WantedMove> offers, NodeId to) {
        ToIntFunction<WantedMove> ofSource = offer -> loads.replicas(offer.from().orElseThrow());
        int most = offers.stream().mapToInt(ofSource).max().orElse(0);
        Optional<WantedMove> best =
                offers.stream()
                        .filter(offer ->
                                ofSource.applyAsInt(offer) == most
                                        && !loads.isBusy(offer.from().orElseThrow()))
                        .min(Comparator.comparingLong(offer -> cluster.bytes(offer.group())));
        best.ifPresent(offer -> {
            plan.begin(offer, Optional.of(to));
            movable.remove(offer.group());
        });
        return best.isPresent();
    }
}
