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
 * The rules for moving the replicas of one ring. A ring can have only {@link Dot#SEATS_MAX}
 * replicas in its whole life, and each move uses one up. During a move, a call with its own R or W
 * may also miss a write. So a ring moves only for a repair, a drain or a switchover, and never for
 * balance.
 */
record RingReplicas(SitePlan plan, GroupId group, Ring ring) implements Replicas {

    /**
     * Plans what comes before the ring's next move: adding missing replicas, or cancelling a move
     * that cannot finish. Returns whether the ring is free for a new move.
     */
    boolean finishOpenWork() {
        // A restored ring first takes voters by itself.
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

    /** The move of a replica that a switchover has left in another site, if there is one. */
    Optional<WantedMove> moveIntoSite() {
        return ring.replicas().stream()
                .filter(node -> !plan.site.has(node))
                .findFirst()
                .map(node -> new WantedMove(this, Reason.STANDBY, Optional.of(node)));
    }

    /** Gives the ring the replicas that it lacks. That takes none away, so it waits for nothing. */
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
     * Whether a move that the planner began waits for a target that is gone. The move can be
     * cancelled only while all old replicas are still there.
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
     * Names a replica that is down. A move needs all replicas, and giving one up may lose writes,
     * so the operator decides that.
     */
    private Optional<String> whyStuck(List<NodeId> holders) {
        return holders.stream()
                .filter(node -> plan.cluster.nodes().containsKey(node) && !plan.cluster.isUp(node))
                .findFirst()
                .map(
                        node ->
                                "its replica on "
                                        + node
                                        + " is down: start that member, or remove it");
    }

    private Optional<String> whyNoMove() {
        // The last replicas that the ring may have are kept for the replacement of removed members.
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
        // A pause holds up no part of a switchover.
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
