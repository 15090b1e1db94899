package io.quorate.simulation;

import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.TxnId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.txn.PartState;
import io.quorate.core.state.txn.Transaction;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs a cluster up to a bad moment for the loss of a placed group: it has committed a transaction
 * that only some participants have applied, or a move has just opened an empty replica.
 */
record GroupLossTrigger(SimulatedGroups groups, SimulatedCluster cluster) {

    /** How long to wait for each of the two moments. */
    private static final long WAIT_NANOS = 2_000_000_000L;

    private static final long RETRY_NANOS = 200_000_000;

    /** The nodes to lose now: those with the group's data. None if no group is placed. */
    Set<NodeId> awaitVictims() {
        cluster.hosts().forEach(SimulatedHost::heal);
        cluster.network().healAll(cluster.hosts().stream().map(SimulatedHost::index).toList());
        if (groups.haveTxns()) runUntil(() -> halfCommitted().isPresent());
        Optional<GroupId> victim = halfCommitted().or(this::beginMove);
        return victim.map(sets()::get)
                .<Set<NodeId>>map(set -> NodeId.nodesOf(set.replicas()))
                .orElse(Set.of());
    }

    private World world() {
        return groups.first().world();
    }

    private SortedMap<GroupId, ReplicaSet> sets() {
        return groups.directory().current().replicaSets();
    }

    private void runUntil(BooleanSupplier isSo) {
        long endNanos = world().nowNanos() + WAIT_NANOS;
        while (!isSo.getAsBoolean()
                && world().nowNanos() < endNanos
                && world().scheduler().next()) {}
    }

    private Stream<KeyValueMachine> states(GroupId group) {
        return cluster.hosts().stream()
                .flatMap(host -> host.replica(group).stream())
                .map(SimulatedReplica::state);
    }

    private Optional<GroupId> halfCommitted() {
        return sets().keySet().stream()
                .filter(group ->
                        states(group)
                                .flatMap(state -> state.txns().coordinated().stream())
                                .anyMatch(this::isHalfCommitted))
                .findFirst();
    }

    private boolean isHalfCommitted(Transaction txn) {
        if (!txn.isCommitted() || txn.participants().size() < 2) return false;
        long finished =
                txn.participants().stream()
                        .filter(part -> hasFinished(part.group(), txn.id()))
                        .count();
        return finished > 0 && finished < txn.participants().size();
    }

    private boolean hasFinished(GroupId group, TxnId id) {
        return states(group)
                .anyMatch(state ->
                        state.txns().hasReleased(id)
                                || state.txns().part(id).orElse(null)
                                        instanceof PartState.Finished);
    }

    /** Moves a replica of the oldest placed group, and runs until the target has opened it. */
    private Optional<GroupId> beginMove() {
        Optional<GroupId> oldest = sets().keySet().stream().findFirst();
        if (oldest.isEmpty()) return oldest;
        GroupId group = oldest.get();
        var retries = new RetryTimer(world(), RETRY_NANOS);
        runUntil(() -> {
            if (retries.tryAcquire() && sets().containsKey(group))
                proposeMove(group, sets().get(group));
            return hasEmptyReplica(group);
        });
        if (hasEmptyReplica(group)) world().hit(Situation.LOST_GROUP_HAD_AN_EMPTY_REPLICA);
        return oldest;
    }

    /** Asks for a move to each node. Group 1 begins the first that fits, and ignores the others. */
    private void proposeMove(GroupId group, ReplicaSet set) {
        Optional<NodeId> from = Optional.of(set.replicas().first().node());
        for (SimulatedHost target : cluster.hosts()) {
            var move =
                    new PlacementChange.BeginMove(
                            group,
                            set.moves(),
                            from,
                            Optional.of(target.id()),
                            ReplicaMove.Reason.OPERATOR);
            if (target.isUp())
                cluster.hosts()
                        .forEach(host ->
                                host.propose(
                                        GroupId.FIRST,
                                        new Command.ChangePlacement(move),
                                        () -> {}));
        }
    }

    private boolean hasEmptyReplica(GroupId group) {
        return Optional.ofNullable(sets().get(group))
                .flatMap(ReplicaSet::move)
                .flatMap(ReplicaMove::added)
                .flatMap(added ->
                        cluster.host(added.node())
                                .replica(group)
                                .filter(its -> its.id().equals(added)))
                .filter(replica -> replica.state().applied().index() == 0)
                .isPresent();
    }
}
