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
 * One site's part of the cluster. A placed group has its copies in each site, and votes in the
 * primary one: the site with the most voters of group 1.
 *
 * @param cluster the cluster with only this site's nodes
 * @param elsewhere the members in other sites
 */
public record SiteState(ClusterState cluster, SortedSet<NodeId> elsewhere, boolean isPrimary) {

    /** The sites, the primary one first. It also gets the members whose site is not known. */
    public static List<SiteState> of(ClusterState all) {
        return of(all, all.members().voters());
    }

    /** The sites as they are if these members vote in group 1. */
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

    /** Whether a node counts for this site. One that is no member counts for the primary site. */
    public boolean has(NodeId node) {
        return isPrimary ? !elsewhere.contains(node) : cluster.nodes().containsKey(node);
    }

    /** How many replicas a group should have here. A small standby site has one on each member. */
    public int copies(int ofGroup) {
        return isPrimary ? ofGroup : Math.min(ofGroup, cluster.nodes().size());
    }

    /**
     * The voters that a group should get now, because some of its replicas here lack a vote, or
     * some elsewhere have one. Empty if the group would have fewer voters than it has and should
     * have.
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
