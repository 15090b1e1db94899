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
 * A snapshot of the cluster's state. It is the input of the planner, which decides where replicas
 * go.
 *
 * @param members the cluster's membership, as stored in the consensus group that holds the
 *     cluster's metadata (group 1)
 * @param nodes the state of each member
 * @param groups the consensus groups that run on only some of the members ("placed" groups). A
 *     group without a leader is left out
 * @param ringBytes for each quorum (leaderless) keyspace, the size of its largest replica
 */
public record ClusterState(
        Directory directory,
        Members members,
        SortedMap<NodeId, NodeState> nodes,
        SortedMap<GroupId, Group> groups,
        SortedMap<GroupId, Long> ringBytes) {

    /**
     * The state of a consensus group whose replicas the planner places, as reported by the group's
     * leader.
     *
     * @param bytes the size of the group's store
     * @param voters the nodes that vote in the group now. While the voters are being changed, this
     *     set differs from the intended voters in the group's {@code ReplicaSet}
     */
    public record Group(NodeId leader, long bytes, SortedSet<NodeId> voters) {}

    /** A node's health. A node that is not a member counts as dead. */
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

    /**
     * Whether at least a third of the members are unresponsive, which suggests a network fault
     * rather than failed nodes.
     */
    boolean hasOutage() {
        return 3 * nodes.values().stream().filter(node -> !node.isUp()).count() >= nodes.size();
    }

    public long bytes(GroupId group) {
        Group reported = groups.get(group);
        return reported == null ? ringBytes.getOrDefault(group, 0L) : reported.bytes();
    }

    /** Counts the distinct zones and hosts of these nodes, ignoring nodes that are not members. */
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

    /** Counts the distinct zones and hosts of {@code holders} together with {@code added}. */
    FailureDomains domains(Collection<NodeId> holders, NodeId added) {
        List<NodeId> all = new ArrayList<>(holders);
        all.add(added);
        return domains(all);
    }

    /**
     * Orders nodes so that the best candidate to lose its replica or its vote comes last. Less
     * healthy nodes sort later. Among equally healthy nodes, draining nodes sort later. If nodes
     * still tie, a node sorts later if the other nodes span more zones and hosts without it.
     */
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
