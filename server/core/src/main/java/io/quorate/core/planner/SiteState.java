package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.placement.ReplicaSet;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The part of the cluster that is in one site (data center). Each consensus group gets replicas in
 * every site, but only the replicas in the primary site are voters. The primary site is the site
 * with the most voters of the cluster's metadata group (group 1).
 *
 * @param cluster the cluster with only this site's nodes
 * @param elsewhere the members in other sites
 */
public record SiteState(ClusterState cluster, SortedSet<NodeId> elsewhere, boolean isPrimary) {

    /**
     * Splits the cluster into its sites, the primary site first. Members whose site is unknown are
     * assigned to the primary site.
     */
    public static List<SiteState> of(ClusterState all) {
        return of(all, all.members().voters());
    }

    /**
     * Splits the cluster into its sites. The site that has the most nodes in {@code voters} becomes
     * the primary site.
     */
    static List<SiteState> of(ClusterState all, Set<NodeId> voters) {
        SortedMap<String, Integer> votes = new TreeMap<>();
        for (NodeState node : all.nodes().values()) {
            if (!node.site().isEmpty())
                votes.merge(node.site(), voters.contains(node.id()) ? 1 : 0, Integer::sum);
        }
        if (votes.size() < 2) return List.of(new SiteState(all, new TreeSet<>(), true));
        List<String> names = new ArrayList<>(votes.keySet());
        names.sort(Comparator.comparing(votes::get, Comparator.reverseOrder()));
        return names.stream().map(name -> named(all, name, name.equals(names.getFirst()))).toList();
    }

    private static SiteState named(ClusterState all, String name, boolean isPrimary) {
        var nodes = new TreeMap<>(all.nodes());
        nodes.values()
                .removeIf(node -> node.site().isEmpty() ? !isPrimary : !node.site().equals(name));
        var others = new TreeSet<>(all.nodes().keySet());
        others.removeAll(nodes.keySet());
        return new SiteState(
                new ClusterState(
                        all.directory(), all.members(), nodes, all.groups(), all.ringBytes()),
                others,
                isPrimary);
    }

    /**
     * Whether a node belongs to this site. A node that is not a cluster member is treated as
     * belonging to the primary site.
     */
    public boolean has(NodeId node) {
        return isPrimary ? !elsewhere.contains(node) : cluster.nodes().containsKey(node);
    }

    /**
     * How many replicas a group should have in this site. This is the group's replication factor,
     * {@code ofGroup}, except that a standby site gets at most one replica per member.
     */
    public int copies(int ofGroup) {
        return isPrimary ? ofGroup : Math.min(ofGroup, cluster.nodes().size());
    }

    /**
     * The next voter set of a group whose voters are moving to this site. It drops the voters in
     * other sites, and promotes this site's live learners, up to the replication factor.
     *
     * <p>Empty if nothing would change, or if the new set would be too small. The minimum size is
     * the current number of voters or the replication factor, whichever is smaller.
     */
    Optional<SortedSet<NodeId>> nextVoters(ReplicaSet set) {
        SortedSet<NodeId> voters = set.voters();
        voters.removeIf(replica -> !cluster.nodes().containsKey(replica.node()));
        for (NodeId learner : set.learners()) {
            if (voters.size() < set.copies() && cluster.isUp(learner.node())) voters.add(learner);
        }
        boolean areEnough = set.areEnoughVoters(voters);
        return Optional.of(voters).filter(next -> areEnough && !next.equals(set.voters()));
    }
}
