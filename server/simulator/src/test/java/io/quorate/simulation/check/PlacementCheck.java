package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaMove.Reason;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.simulation.PlacementPlan;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Checks each change of placement when group 1's log applies it: a move ends as its group's log has
 * ended it, and no planned move leaves a group with fewer replicas, zones or hosts.
 */
public record PlacementCheck(SimulatedGroups groups) {

    public void changed(PlacementChange change, Directory before, Directory after) {
        if (after.version() == before.version()) {
            if (change instanceof PlacementChange.BeginMove begin
                    && before.replicasOf(begin.group())
                            .filter(set -> set.move().isEmpty() && set.moves() > begin.after())
                            .isPresent()) hit(Situation.LATE_PLACEMENT_CHANGE_IGNORED);
            return;
        }
        switch (change) {
            case PlacementChange.BeginMove begin ->
                    begun(begin, before.replicasOf(begin.group()).orElseThrow());
            case PlacementChange.EndMove end ->
                    ended(end, before.replicasOf(end.group()).orElseThrow());
            case PlacementChange.SetCopies set when before.replicasOf(set.group()).isEmpty() ->
                    hit(Situation.GROUP_BECAME_PLACED);
            case PlacementChange.Switchover it ->
                    switched(it, before.replicasOf(it.group()).orElseThrow());
            case PlacementChange.CancelSwitchover it ->
                    InvariantViolation.require(
                            it.after() == before.replicasOf(it.group()).orElseThrow().moves(),
                            "%s is late",
                            it);
            case PlacementChange.MoveRing it -> moved(it, before.rings().get(it.group()));
            default -> {}
        }
    }

    private void begun(PlacementChange.BeginMove begin, ReplicaSet set) {
        InvariantViolation.require(
                set.move().isEmpty() && set.moves() == begin.after(),
                "%s is late, and begins in %s",
                begin,
                set);
        if (begin.to().isEmpty()) {
            InvariantViolation.require(
                    set.voters().size() > set.copies()
                            || !NodeId.nodesOf(set.voters()).contains(begin.from().orElseThrow()),
                    "%s leaves too few of %s",
                    begin,
                    set);
            return;
        }
        if (begin.reason() == Reason.OPERATOR) return;
        var after = new TreeSet<>(set.nodes());
        begin.from().ifPresent(after::remove);
        after.add(begin.to().get());
        requireSpread(begin, set.nodes(), after, groups.siteOf(begin.to().get()));
    }

    private void moved(PlacementChange.MoveRing move, Ring ring) {
        var added = new TreeSet<>(move.replicas());
        added.removeAll(ring.replicas());
        InvariantViolation.require(
                move.version() == ring.version()
                        && move.replicas().size() >= ring.at(Ring.Stage.FULL).size(),
                "%s is late, or takes a copy from %s",
                move,
                ring);
        // A move without a new replica calls another off.
        if (added.isEmpty()) return;
        requireSpread(
                move,
                new TreeSet<>(ring.replicas()),
                new TreeSet<>(move.replicas()),
                groups.siteOf(added.first()));
        hit(Situation.RING_MOVED_BY_THE_PLANNER);
    }

    private void requireSpread(
            PlacementChange change, Set<NodeId> before, Set<NodeId> after, String site) {
        // A node that is being removed is lost to the group in any case.
        before.retainAll(groups.directory().members().target().ids());
        for (Set<NodeId> nodes : List.of(before, after))
            nodes.removeIf(node -> !groups.siteOf(node).equals(site));
        PlacementPlan plan = groups.placement().orElseThrow();
        for (Function<NodeId, String> domain :
                List.<Function<NodeId, String>>of(plan::zoneOf, plan::hostOf)) {
            InvariantViolation.require(
                    after.stream().map(domain).distinct().count()
                            >= before.stream().map(domain).distinct().count(),
                    "%s narrows the spread of %s",
                    change,
                    before);
        }
    }

    private void switched(PlacementChange.Switchover switchover, ReplicaSet set) {
        InvariantViolation.require(
                switchover.voters().size() >= Math.min(set.copies(), set.voters().size())
                        && set.move().isEmpty(),
                "%s lowers the voters of %s, or meets a move",
                switchover,
                set);
        if (Collections.disjoint(switchover.voters(), set.voters()))
            hit(Situation.PLACED_GROUP_SWITCHED_OVER);
    }

    private void ended(PlacementChange.EndMove end, ReplicaSet set) {
        ReplicaMove move = set.move().orElseThrow();
        Members members = groups.of(end.group()).memberships().committedMembers();
        Optional<NodeId> gone = end.isFinished() ? move.old() : move.added();
        Optional<NodeId> kept = end.isFinished() ? move.added() : move.old();
        InvariantViolation.require(
                end.move() == set.moves()
                        && gone.stream().allMatch(members::isRemoved)
                        && kept.stream().allMatch(members.target().ids()::contains)
                        && (end.isFinished() || move.isCancelled()),
                "%s ends %s, and the group has %s",
                end,
                set,
                members);
        if (!end.isFinished()) hit(Situation.MOVE_UNDONE);
        else if (move.isCancelled()) hit(Situation.CANCELLED_MOVE_FINISHED);
        else
            hit(
                    switch (move.reason()) {
                        case REPAIR -> Situation.REPLICA_REPAIRED;
                        case COPIES -> Situation.COPIES_CHANGED;
                        case STANDBY -> Situation.STANDBY_REPLICA_ADDED;
                        case DRAIN -> Situation.REPLICA_DRAINED;
                        case SPREAD -> Situation.REPLICA_SPREAD;
                        case BALANCE -> Situation.REPLICA_BALANCED;
                        case DISK, OPERATOR -> Situation.MOVE_FINISHED;
                    });
    }

    private void hit(Situation situation) {
        groups.first().world().hit(situation);
    }
}
