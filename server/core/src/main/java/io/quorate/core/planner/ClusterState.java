package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The picture of the cluster from which a plan is made.
 *
 * @param members those of group 1
 * @param nodes one for each member
 * @param groups the placed groups that have a leader
 * @param ringBytes the size of each ring's largest replica
 */
public record ClusterState(
        Directory directory,
        Members members,
        SortedMap<NodeId, NodeState> nodes,
        SortedMap<GroupId, Group> groups,
        SortedMap<GroupId, Long> ringBytes) {

    /**
     * A placed group, as its leader's node has reported it.
     *
     * @param bytes its store's size
     * @param voters the nodes that vote in it. They lag behind its replica set
     */
    public record Group(NodeId leader, long bytes, SortedSet<NodeId> voters) {}

    /** A node that is no member is dead. */
    NodeState.Health health(NodeId node) {
        NodeState state = nodes.get(node);
        return state == null ? NodeState.Health.DEAD : state.health();
    }

    public boolean isUp(NodeId node) {
        return health(node) == NodeState.Health.UP;
    }

    boolean isDraining(NodeId node) {
        return directory.placement().draining().contains(node);
    }

    /** Whether a third of the members is silent. That looks more like a fault of the network. */
    boolean hasOutage() {
        return 3 * nodes.values().stream().filter(node -> !node.isUp()).count() >= nodes.size();
    }

    public long bytes(GroupId group) {
        Group reported = groups.get(group);
        return reported == null ? ringBytes.getOrDefault(group, 0L) : reported.bytes();
    }

    /** The zones and hosts of these nodes. Nodes that are no members do not count. */
    public FailureDomains domains(Collection<NodeId> holders) {
        List<String> zones = new ArrayList<>();
        List<String> hosts = new ArrayList<>();
        for (NodeId holder : holders) {
            NodeState node = nodes.get(holder);
            if (node == null) continue;
            if (!zones.contains(node.zone())) zones.add(node.zone());
            if (!hosts.contains(node.host())) hosts.add(node.host());
        }
        return new FailureDomains(zones.size(), hosts.size());
    }

    /** The zones and hosts of these nodes and one more. */
    FailureDomains domains(Collection<NodeId> holders, NodeId added) {
        List<NodeId> all = new ArrayList<>(holders);
        all.add(added);
        return domains(all);
    }

    /** Orders some nodes so that the last is the one whose replica or vote they miss least. */
    Comparator<NodeId> byRemovalOrder(Collection<NodeId> among) {
        return Comparator.comparing(this::health)
                .thenComparing(this::isDraining)
                .thenComparing(node -> domains(without(among, node)));
    }

    static List<NodeId> without(Collection<NodeId> nodes, NodeId one) {
        List<NodeId> others = new ArrayList<>(nodes);
        others.remove(one);
        return others;
    }
}
