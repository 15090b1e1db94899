package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.ReplicaSet;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Evens out how many consensus groups each node leads. Considers only placed groups, which are the
 * groups that run on a chosen subset of the members.
 */
public final class LeaderPlanner {

    /**
     * The most leadership transfers per plan. It is low because each transfer briefly pauses a
     * group's writes.
     */
    private static final int TRANSFERS_MAX = 4;

    /** A planned transfer of a group's leadership from node {@code from} to node {@code to}. */
    public record Transfer(GroupId group, NodeId from, NodeId to) {}

    private LeaderPlanner() {}

    /**
     * Plans leadership transfers. A node hands over a group only if it leads at least two more
     * groups than the receiving node does.
     */
    public static List<Transfer> plan(ClusterState cluster) {
        List<Transfer> transfers = new ArrayList<>();
        if (cluster.directory().placement().isPaused()) return transfers;
        Map<NodeId, Integer> led = new TreeMap<>();
        cluster.groups().values().forEach(group -> led.merge(group.leader(), 1, Integer::sum));
        ToIntFunction<NodeId> count = node -> led.getOrDefault(node, 0);
        SortedMap<GroupId, ReplicaSet> sets = cluster.directory().replicaSets();
        for (GroupId group : cluster.groups().keySet()) {
            if (transfers.size() == TRANSFERS_MAX || sets.get(group).move().isPresent()) continue;
            NodeId from = cluster.groups().get(group).leader();
            Optional<NodeId> to =
                    NodeId.nodesOf(sets.get(group).voters()).stream()
                            .filter(node ->
                                    cluster.isUp(node)
                                            && !cluster.isDraining(node)
                                            && !cluster.nodes().get(node).disk().isFull())
                            .min(Comparator.comparingInt(count))
                            .filter(node -> count.applyAsInt(node) + 2 <= count.applyAsInt(from));
            if (to.isEmpty()) continue;
            transfers.add(new Transfer(group, from, to.get()));
            led.merge(from, -1, Integer::sum);
            led.merge(to.get(), 1, Integer::sum);
        }
        return transfers;
    }
}
