package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementSettings;
import io.quorate.core.planner.NodeState.Health;

import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Chooses the voters of group 1, the consensus group that stores the cluster's metadata.
 *
 * <p>When the operator drains a voter (moves its replicas away), the planner promotes a learner in
 * its place. The learner always comes from the primary site, never from a standby site. If the
 * operator has configured a number of voters, the planner maintains that number, and also replaces
 * dead voters. The planner never removes a member from the cluster, because that cannot be undone.
 */
public final class VoterPlanner {

    private VoterPlanner() {}

    /** The next set of voters, with one node added, removed or replaced; empty for no change. */
    public static Optional<SortedSet<NodeId>> plan(ClusterState all) {
        Members members = all.members();
        ClusterState cluster = SiteState.of(all, members.nextVoters()).getFirst().cluster();
        PlacementSettings settings = cluster.directory().placement();
        if (settings.isPaused()
                || members.isJoint()
                || members.target().ids().size() < members.ids().size()) return Optional.empty();
        var voters = new TreeSet<>(members.nextVoters());
        boolean replacesDead = settings.voters() > 0 && !cluster.hasOutage();
        Optional<NodeId> leaving =
                voters.stream()
                        .filter(voter ->
                                cluster.isDraining(voter)
                                        || (replacesDead && all.health(voter) == Health.DEAD))
                        .max(Comparator.comparing(all::health));
        if (settings.voters() > 0 && voters.size() > settings.voters()) {
            voters.remove(Collections.max(voters.reversed(), all.byRemovalOrder(voters)));
            return Optional.of(voters);
        }
        if (voters.size() >= settings.voters()) {
            if (leaving.isEmpty()) return Optional.empty();
            voters.remove(leaving.get());
        }
        Optional<NodeId> learner = bestLearner(cluster, voters);
        learner.ifPresent(voters::add);
        return learner.map(_ -> voters);
    }

    private static Optional<NodeId> bestLearner(ClusterState cluster, SortedSet<NodeId> voters) {
        return cluster.members().target().learners().keySet().stream()
                .filter(node -> cluster.isUp(node) && !cluster.nodes().get(node).disk().isFull())
                .filter(node ->
                        PlacementRules.whyNoTarget(node, cluster.directory(), cluster.members())
                                .isEmpty())
                .max(Comparator.comparing(node -> cluster.domains(voters, node)));
    }
}
