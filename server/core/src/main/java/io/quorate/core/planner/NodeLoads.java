package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.ReplicaSet;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Projects each node's replica count and disk usage to the time when all moves have finished. The
 * planner uses this to decide which nodes can take another replica.
 */
public final class NodeLoads {

    /** The most concurrent moves in which one node may be the source or the destination. */
    static final int MOVES_MAX = 2;

    /**
     * A node gets a new replica only if its disk usage, with that replica, stays below this
     * percentage.
     */
    static final int TARGET_PERCENT_MAX = 70;

    /** At this disk usage, in percent, the planner starts to move replicas off a node. */
    static final int RELIEF_PERCENT = 85;

    private static final class Load {
        int replicas;
        int leaving;
        int rings;
        int moves;
        long comingBytes;
        long leavingBytes;
        Optional<String> whyNoTarget = Optional.empty();
    }

    private final ClusterState cluster;
    private final SortedMap<GroupId, Ring> rings;
    private final Map<NodeId, Load> loads = new LinkedHashMap<>();

    /**
     * The number of stores (local databases) that every node holds: one for the cluster metadata
     * (group 1), one for each leaderless keyspace, and one for each other consensus group that is
     * replicated on all members.
     */
    private final int commonStores;

    public NodeLoads(ClusterState cluster) {
        this.cluster = cluster;
        SortedMap<GroupId, ReplicaSet> sets = cluster.directory().replicaSets();
        rings = cluster.directory().rings();
        commonStores = 1 + cluster.directory().locations().size() - sets.size();
        sets.forEach((group, set) -> {
            reserve(NodeId.nodesOf(set.replicas()));
            set.move()
                    .ifPresent(move ->
                            add(
                                    group,
                                    move.old().map(NodeId::node),
                                    move.added().map(NodeId::node)));
        });
        rings.forEach(this::addRing);
        for (NodeState node : cluster.nodes().values())
            of(node.id()).whyNoTarget = whyNoTarget(node);
    }

    private void addRing(GroupId group, Ring ring) {
        ring.goal().replicas().forEach(node -> of(node).rings++);
        // A leaderless keyspace cannot finish moving a replica while any of its nodes is down or
        // removed. Do not count such a stalled move toward the per-node limit on concurrent moves
        // (MOVES_MAX). If it counted, it could block the moves that other keyspaces need to replace
        // their replicas on the missing node.
        boolean waits = ring.holders().stream().anyMatch(this::isDownOrRemoved);
        for (NodeId to : RingMove.of(ring).joining()) {
            if (waits) of(to).comingBytes += cluster.bytes(group);
            else addTransfer(group, to);
        }
    }

    /**
     * Whether a node is down, or is no longer a member. A member in another site (data center)
     * counts as up, because this site's planner has no information on that member's health.
     */
    private boolean isDownOrRemoved(NodeId node) {
        return cluster.nodes().containsKey(node)
                ? !cluster.isUp(node)
                : cluster.members().find(node).isEmpty();
    }

    private void addTransfer(GroupId group, NodeId to) {
        of(to).moves++;
        of(to).comingBytes += cluster.bytes(group);
    }

    private Optional<String> whyNoTarget(NodeState node) {
        if (!node.isUp()) return Optional.of(node.id() + " is down");
        if (node.disk().isFull()) return Optional.of("the disk of " + node.id() + " is full");
        return PlacementRules.whyNoTarget(node.id(), cluster.directory(), cluster.members());
    }

    private Load of(NodeId node) {
        return loads.computeIfAbsent(node, _ -> new Load());
    }

    /** Updates the projected loads of a move's source and destination nodes. */
    void add(GroupId group, Optional<NodeId> from, Optional<NodeId> to) {
        to.ifPresent(node -> addTransfer(group, node));
        if (rings.containsKey(group)) {
            to.ifPresent(node -> of(node).rings++);
            return;
        }
        to.ifPresent(node -> of(node).replicas++);
        from.map(this::of)
                .ifPresent(load -> {
                    load.replicas--;
                    load.leaving++;
                    load.moves++;
                    load.leavingBytes += cluster.bytes(group);
                });
    }

    int replicas(NodeId node) {
        return of(node).replicas;
    }

    boolean isBusy(NodeId node) {
        return of(node).moves >= MOVES_MAX;
    }

    /** Whether a node's disk is too full, and moving this group away would help. */
    boolean needsRelief(NodeId node, GroupId group) {
        DiskUsage disk = cluster.nodes().get(node).disk();
        return disk.percentWith(-of(node).leavingBytes) >= RELIEF_PERCENT
                && !disk.isNegligible(cluster.bytes(group));
    }

    /**
     * Why a node cannot take a consensus group's replica of {@code bytes} bytes; empty if it can.
     */
    public Optional<String> whyNot(NodeId node, long bytes) {
        Optional<String> why = whyNoRing(node, bytes);
        if (why.isPresent()) return why;
        int stores = commonStores + of(node).replicas + of(node).leaving;
        return stores >= cluster.nodes().get(node).capacity()
                ? Optional.of(node + " can hold no more groups")
                : Optional.empty();
    }

    private Optional<String> whyNot(NodeId node, GroupId group) {
        return rings.containsKey(group)
                ? whyNoRing(node, cluster.bytes(group))
                : whyNot(node, cluster.bytes(group));
    }

    /**
     * Why a node cannot take a replica of a leaderless keyspace; empty if it can. Does not check
     * the node's limit on stores (local databases): every node already has a store for each
     * leaderless keyspace, so the replica needs no new one.
     *
     * @param bytes the size of the replica
     */
    public Optional<String> whyNoRing(NodeId node, long bytes) {
        NodeState state = cluster.nodes().get(node);
        if (state == null) return Optional.of(node + " is not a member");
        Load load = of(node);
        if (load.whyNoTarget.isPresent()) return load.whyNoTarget;
        long coming = load.comingBytes + bytes;
        if (state.disk().isNegligible(coming)
                || state.disk().percentWith(coming) < TARGET_PERCENT_MAX) return Optional.empty();
        return Optional.of(
                "the disk of " + node + " would be over " + TARGET_PERCENT_MAX + " percent full");
    }

    /**
     * The nodes that can take another replica of a group, best first. Prefers the nodes that spread
     * the group over the most zones and hosts, and then those with the fewest replicas. Ties are
     * broken by rotating the node list by the group's id, so that different groups prefer different
     * nodes.
     *
     * @param staying the nodes that keep their replicas
     * @param leaving the node that gives its replica up, if any
     */
    List<NodeId> targets(GroupId group, List<NodeId> staying, Optional<NodeId> leaving) {
        List<NodeId> targets = new ArrayList<>(cluster.nodes().keySet());
        Collections.rotate(targets, group.value());
        targets.removeAll(staying);
        leaving.ifPresent(targets::remove);
        targets.removeIf(node -> whyNot(node, group).isPresent());
        Map<NodeId, FailureDomains> spreads = new LinkedHashMap<>();
        targets.forEach(node -> spreads.put(node, cluster.domains(staying, node)));
        targets.sort(
                Comparator.<NodeId, FailureDomains>comparing(spreads::get)
                        .reversed()
                        .thenComparingInt(node -> rings.containsKey(group) ? of(node).rings : 0)
                        .thenComparingInt(this::replicas));
        return targets;
    }

    /**
     * Chooses the nodes to add to {@code holders}, so that the group has {@code copies} replicas.
     * Returns fewer nodes if too few can take a replica.
     */
    List<NodeId> newcomers(GroupId group, Collection<NodeId> holders, int copies) {
        List<NodeId> nodes = new ArrayList<>(holders);
        for (int i = holders.size(); i < copies; i++)
            targets(group, nodes, Optional.empty()).stream().findFirst().ifPresent(nodes::add);
        return nodes.subList(holders.size(), nodes.size());
    }

    /** Adds one replica of a consensus group to the load of each of these nodes. */
    void reserve(Collection<NodeId> nodes) {
        for (NodeId node : nodes) of(node).replicas++;
    }

    /**
     * A message that explains why no further node can take a replica of a group. It lists the
     * reasons of at most three nodes.
     */
    String whyNone(Collection<NodeId> holders, GroupId group) {
        List<String> reasons = new ArrayList<>();
        for (NodeId node : cluster.nodes().keySet()) {
            if (!holders.contains(node)) whyNot(node, group).ifPresent(reasons::add);
        }
        if (reasons.isEmpty())
            return "every member"
                    + (cluster.nodes().size() < cluster.members().ids().size()
                            ? " of the site"
                            : "")
                    + " has one";
        String first = String.join("; ", reasons.subList(0, Math.min(3, reasons.size())));
        return reasons.size() > 3 ? first + "; and " + (reasons.size() - 3) + " more" : first;
    }
}
