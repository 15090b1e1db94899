package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaMove.Reason;
import io.quorate.core.placement.ReplicaSet;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The rules for moving one consensus group's replicas, and for changing which of them vote. */
record GroupReplicas(SitePlan plan, GroupId group, ReplicaSet set, List<NodeId> nodes)
        implements Replicas {

    static GroupReplicas of(SitePlan plan, GroupId group, ReplicaSet set) {
        List<NodeId> nodes =
                NodeId.nodesOf(set.replicas()).stream().filter(plan.site::has).toList();
        return new GroupReplicas(plan, group, set, nodes);
    }

    /**
     * Plans the changes that must come before the group's next replica move:
     *
     * <ul>
     *   <li>Cancels a move that cannot finish.
     *   <li>Starts a switchover (a change of which replicas vote), if learners in the primary data
     *       center should become voters.
     *   <li>Cancels a switchover that cannot finish.
     * </ul>
     *
     * @return true if a new move can begin: no such change is needed, and no move is running
     */
    boolean finishOpenWork() {
        SortedSet<NodeId> voting = voting();
        if (!voting.isEmpty() && waitsForLostVoter(voting)) {
            plan.add(group, new PlacementChange.CancelSwitchover(group, set.moves(), voting));
            return false;
        }
        if (set.move().isPresent()) {
            if (mustCancel(set.move().get()))
                plan.add(group, new PlacementChange.CancelMove(group, set.moves()));
            return false;
        }
        Optional<SortedSet<NodeId>> voters =
                plan.site.isPrimary() ? plan.site.nextVoters(set) : Optional.empty();
        voters.ifPresent(
                next -> plan.add(group, new PlacementChange.Switchover(group, set.moves(), next)));
        return voters.isEmpty();
    }

    /**
     * Whether the group has a leader, and all of the group's replicas are up. Considers only the
     * replicas in the site (data center) that is being planned.
     */
    boolean isHealthy() {
        return plan.cluster.groups().containsKey(group)
                && nodes.stream().allMatch(plan.cluster::isUp);
    }

    /**
     * The replicas that currently vote, as reported by the group's leader; empty if the group has
     * no leader.
     */
    private SortedSet<NodeId> voting() {
        ClusterState.Group reported = plan.cluster.groups().get(group);
        var voting = new TreeSet<>(set.replicas());
        voting.removeIf(replica -> reported == null || !reported.voters().contains(replica.node()));
        return voting;
    }

    /**
     * Whether the group is stuck promoting a learner to voter, because the learner's node is dead
     * or stalled. Considers only nodes in this site (data center). Until the learner catches up,
     * the group can neither finish nor cancel a replica move.
     */
    private boolean waitsForLostVoter(SortedSet<NodeId> voting) {
        SortedSet<NodeId> awaited = set.voters();
        awaited.removeAll(voting);
        set.move()
                .filter(move -> !move.isCancelled())
                .flatMap(ReplicaMove::old)
                .ifPresent(awaited::remove);
        return awaited.stream()
                .map(NodeId::node)
                .anyMatch(node -> plan.site.has(node) && plan.isStalled(node));
    }

    /**
     * Whether to cancel a move, because it cannot finish, or because it blocks the more urgent
     * replacement of a dead replica.
     */
    private boolean mustCancel(ReplicaMove move) {
        if (move.isCancelled() || move.added().isEmpty() || plan.isPaused()) return false;
        NodeId target = move.added().get().node();
        if (!plan.site.has(target)) return false;
        if (plan.isLostAsTarget(target)) return true;
        boolean isUrgent = move.old().map(old -> plan.isDead(old.node())).orElse(true);
        return !isUrgent
                && move.reason() != Reason.OPERATOR
                && nodes.stream().anyMatch(plan::isDead);
    }

    @Override
    public int surplus() {
        return nodes.size() - plan.site.copies(set.copies());
    }

    @Override
    public SortedSet<NodeId> learners() {
        return NodeId.nodesOf(set.learners());
    }

    @Override
    public Optional<String> whyWait(WantedMove move) {
        ClusterState cluster = plan.cluster;
        if (plan.isPaused()) return Optional.of(SitePlan.PAUSED);
        if (!cluster.groups().containsKey(group))
            return Optional.of("the group has no leader, or is divided: see 'kvctl digest'");
        // Do not remove a surplus replica while it is being demoted from voter to learner. The
        // demotion could still be cancelled, and the group would then need that replica's vote.
        if (move.reason() == Reason.COPIES
                && move.from()
                        .flatMap(set::replicaOn)
                        .filter(set::isLearner)
                        .filter(voting()::contains)
                        .isPresent()) return Optional.of("the group is switching over");
        boolean isOfMember = move.from().filter(cluster.nodes()::containsKey).isPresent();
        if (move.reason() == Reason.REPAIR)
            return isOfMember && cluster.hasOutage()
                    ? Optional.of("a third of the members is down")
                    : Optional.empty();
        // Do not move a working replica while another replica of the group is down.
        if (move.from().filter(cluster::isUp).isEmpty()) return Optional.empty();
        return move.staying().stream()
                .filter(node -> !cluster.isUp(node))
                .findFirst()
                .map(node -> "the group's replica on " + node + " is down");
    }

    @Override
    public PlacementChange begin(WantedMove move, Optional<NodeId> to) {
        return new PlacementChange.BeginMove(group, set.moves(), move.from(), to, move.reason());
    }
}
