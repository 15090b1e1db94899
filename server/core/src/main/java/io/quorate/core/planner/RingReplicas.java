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
 * The rules for moving the replicas of one ring (a leaderless, Dynamo-style keyspace). The planner
 * moves these replicas only for a repair, a drain or a switchover to another site.
 *
 * <p>The planner never moves them to balance load, because a move has two costs. First, a ring can
 * have only {@link Dot#SEATS_MAX} replicas in its whole lifetime, since each new replica gets a
 * number that is never reused. Second, during a move, a request that sets its own read or write
 * quorum size (R or W) can miss a write.
 */
record RingReplicas(SitePlan plan, GroupId group, Ring ring) implements Replicas {

    /**
     * Plans the work that must precede the next move of this keyspace's replicas: adding missing
     * replicas, or cancelling a move that cannot finish. Returns true if a new move can begin,
     * because there is no such work and no change is running.
     */
    boolean finishOpenWork() {
        // A leaderless keyspace that was just restored from a backup has no replicas yet. The
        // planner has nothing to do then, because the first replicas are always placed on the
        // voters of the metadata group (group 1).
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
     * A move that brings one of the ring's replicas into the primary site, if a site switchover has
     * left any in another site.
     */
    Optional<WantedMove> moveIntoSite() {
        return ring.replicas().stream()
                .filter(node -> !plan.site.has(node))
                .findFirst()
                .map(node -> new WantedMove(this, Reason.STANDBY, Optional.of(node)));
    }

    /**
     * Plans to add the keyspace's missing replicas. {@code left} lists the nodes that still have a
     * replica. This change removes no replica, so it need not wait for other moves or for nodes
     * that are down. The change goes ahead even if the operator has paused replica moves.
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
     * Whether to cancel the ring's running move. All of these must hold:
     *
     * <ul>
     *   <li>The move takes a replica off a node that is draining or in another site.
     *   <li>A destination node has been down too long, is draining, or has a full disk.
     *   <li>All old replicas still exist, and the operator has not paused replica moves.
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
     * A message that names a node in {@code holders} that is down; empty if none is down. Such a
     * node blocks all moves of this keyspace's replicas, because a move needs every replica. Giving
     * up that node's replica could lose writes, so that decision is left to the operator.
     */
    private Optional<String> whyStuck(List<NodeId> holders) {
        return holders.stream()
                .filter(node -> plan.cluster.nodes().containsKey(node) && !plan.cluster.isUp(node))
                .findFirst()
                .map(node ->
                        "its replica on " + node + " is down: start that member, or remove it");
    }

    private Optional<String> whyNoMove() {
        // A keyspace can have only SEATS_MAX replicas in its whole lifetime, because each new
        // replica gets a number (a "seat") that is never reused. Reserve the last few numbers for
        // replacing the replicas of members that are removed from the cluster.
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
