package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Ring;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove.Reason;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The rules for moving the replicas of one quorum (leaderless, Dynamo-style) keyspace. The code
 * calls these replicas the keyspace's "ring". The planner moves a replica only to replace a dead
 * one, to drain a node, or to follow a switchover to another site (data center).
 *
 * <p>The planner never moves these replicas just to balance load, because each move has two costs:
 *
 * <ul>
 *   <li>The new replica uses up a replica number. Numbers are never reused, and a keyspace has only
 *       {@link Dot#SEATS_MAX} of them.
 *   <li>While the move runs, a read can miss a write if a request overrides the keyspace's read or
 *       write quorum size (R or W).
 * </ul>
 */
record RingReplicas(SitePlan plan, GroupId group, Ring ring) implements Replicas {

    /**
     * Plans the work that must precede a new move of this keyspace's replicas: adds missing
     * replicas, or cancels a move that cannot finish.
     *
     * @return whether a new move can begin; false while replicas are missing or an earlier change
     *     is still running
     */
    boolean finishOpenWork() {
        // A quorum keyspace that was just restored from a backup has no replicas yet. Its first
        // replicas are not chosen by the planner: they always go to the cluster's voting members.
        if (ring.holders().isEmpty()) return false;
        var left = new TreeSet<>(ring.replicas());
        left.addAll(ring.goal().replicas());
        left.retainAll(plan.cluster.directory().hostsOf(ring, plan.cluster.members()));
        if (left.size() < ring.goal().settings().copies()) {
            fill(left);
        } else if (mustCancel()) {
            var old = new TreeSet<>(ring.at(Ring.Stage.FULL));
            plan.add(group, new PlacementChange.MoveRing(group, ring.version(), old));
        } else if (ring.isChanging()) {
            whyStuck(ring.holders()).ifPresent(why -> plan.block(group, Reason.REPAIR, why));
        } else {
            return true;
        }
        return false;
    }

    /**
     * A move that brings one of this keyspace's replicas into the primary site (data center). Empty
     * unless a switchover between sites has left a replica in another site.
     */
    Optional<WantedMove> moveIntoSite() {
        return ring.replicas().stream()
                .filter(node -> !plan.site.has(node))
                .findFirst()
                .map(node -> new WantedMove(this, Reason.STANDBY, Optional.of(node)));
    }

    /**
     * Plans to add the keyspace's missing replicas. This is safe because no replica is removed. So
     * it is done even during other moves, while nodes are down, or while the operator has paused
     * replica moves.
     *
     * @param left the nodes that still have a replica
     */
    private void fill(SortedSet<NodeId> left) {
        NodeLoads loads = plan.loads;
        List<NodeId> added = loads.newcomers(group, left, ring.goal().settings().copies());
        if (ring.seats().size() >= Dot.SEATS_MAX) {
            plan.block(group, Reason.COPIES, whyNoMove().orElseThrow());
        } else if (added.isEmpty()) {
            plan.block(
                    group,
                    Reason.COPIES,
                    "no member can take the replica: " + loads.whyNone(left, group));
        } else {
            var replicas = new TreeSet<>(left);
            replicas.addAll(added);
            plan.add(group, new PlacementChange.MoveRing(group, ring.version(), replicas));
            added.forEach(node -> loads.add(group, Optional.empty(), Optional.of(node)));
        }
    }

    /**
     * Whether to cancel this keyspace's running replica move, because the destination node has
     * become unusable. All of these must hold:
     *
     * <ul>
     *   <li>The source node is being drained, or is outside the primary site.
     *   <li>A destination node has been down too long, is being drained, or has a full disk.
     *   <li>All replicas from before the move still exist.
     *   <li>The operator has not paused replica moves.
     * </ul>
     */
    private boolean mustCancel() {
        var move = RingMove.of(ring);
        return !plan.isPaused()
                && ring.target().isPresent()
                && ring.at(Ring.Stage.FULL).size() == ring.goal().settings().copies()
                && ring.at(Ring.Stage.RETIRING).isEmpty()
                && move.leaving().stream()
                        .anyMatch(node -> plan.cluster.isDraining(node) || !plan.site.has(node))
                && move.joining().stream()
                        .filter(plan.cluster.nodes()::containsKey)
                        .anyMatch(plan::isLostAsTarget);
    }

    /**
     * A message for the operator if a node in {@code holders} is down; empty if all are up. One
     * node that is down blocks all replica moves of the keyspace, because every replica must take
     * part in a move. The planner does not abandon that node's replica, because doing so could lose
     * writes. Only the operator can make that decision.
     */
    private Optional<String> whyStuck(List<NodeId> holders) {
        return holders.stream()
                .filter(node -> plan.cluster.nodes().containsKey(node) && !plan.cluster.isUp(node))
                .findFirst()
                .map(node ->
                        "its replica on " + node + " is down: start that member, or remove it");
    }

    private Optional<String> whyNoMove() {
        // Each new replica gets a number (a "seat") that is never reused, and a keyspace has only
        // SEATS_MAX numbers. Stop moving replicas when few numbers are left. The last numbers are
        // reserved for replacing the replicas of members that get removed from the cluster.
        return ring.seats().size() >= Dot.SEATS_MAX - ring.settings().copies()
                ? Optional.of(
                        "it has had nearly "
                                + Dot.SEATS_MAX
                                + " replicas: export it into a new keyspace")
                : whyStuck(ring.replicas());
    }

    @Override
    public List<NodeId> nodes() {
        return ring.replicas();
    }

    @Override
    public int surplus() {
        return nodes().size() - ring.settings().copies();
    }

    @Override
    public SortedSet<NodeId> learners() {
        return Collections.emptySortedSet();
    }

    @Override
    public Optional<String> whyWait(WantedMove move) {
        // A move that is part of a switchover to another site (data center) goes ahead even if the
        // operator has paused replica moves.
        return plan.isPaused() && move.reason() != Reason.STANDBY
                ? Optional.of(SitePlan.PAUSED)
                : whyNoMove();
    }

    @Override
    public PlacementChange begin(WantedMove move, Optional<NodeId> to) {
        var replicas = new TreeSet<>(ring.replicas());
        move.from().ifPresent(replicas::remove);
        to.ifPresent(replicas::add);
        return new PlacementChange.MoveRing(group, ring.version(), replicas);
    }
}
