package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The nodes for a new consensus group: voters in the primary site (data center), and learners in
 * the standby sites.
 *
 * @param whyTooFew an error message, present if the primary site has too few eligible nodes for all
 *     replicas. A shortage in a standby site is not an error: its missing replicas are added later
 */
public record InitialReplicas(
        List<NodeId> voters, List<NodeId> learners, Optional<String> whyTooFew) {

    /**
     * Chooses the nodes for a new consensus group.
     *
     * @param reserved the nodes already chosen for other new groups, listed once per replica. Those
     *     replicas are not in {@code cluster} yet, but must count toward each node's load
     */
    public static InitialReplicas choose(ClusterState cluster, int copies, List<NodeId> reserved) {
        List<NodeId> voters = new ArrayList<>();
        List<NodeId> learners = new ArrayList<>();
        Optional<String> why = Optional.empty();
        var group = new GroupId(cluster.directory().last().value() + 1);
        for (SiteState site : SiteState.of(cluster)) {
            var loads = new NodeLoads(site.cluster());
            loads.reserve(reserved);
            (site.isPrimary() ? voters : learners)
                    .addAll(loads.newcomers(group, List.of(), site.copies(copies)));
            if (site.isPrimary() && voters.size() < copies)
                why =
                        Optional.of(
                                "only "
                                        + voters.size()
                                        + " of the members can take one of "
                                        + copies
                                        + " copies: "
                                        + loads.whyNone(voters, group));
        }
        return new InitialReplicas(voters, learners, why);
    }
}
