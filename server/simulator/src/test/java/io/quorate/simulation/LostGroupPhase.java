package io.quorate.simulation;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.simulation.check.LossCheck;
import io.quorate.simulation.check.PromotionCheck;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * What follows a promotion that has lost groups. The directory must record each loss of writes by
 * itself. Then an operator deletes the keyspace, or begins its group again.
 */
final class LostGroupPhase {

    private static final long RETRY_NANOS = 40_000_000;

    private final World world;
    private final ProgressWaiter waiter;
    private final PromotionCheck check;
    private final LossCheck losses;
    private final List<SimulatedHost> hosts;
    private final RetryTimer retries;
    private final SplittableRandom random;

    /** {@code hosts} are the members after the promotion. */
    LostGroupPhase(
            World world, ProgressWaiter waiter, PromotionCheck check, List<SimulatedHost> hosts) {
        this.world = world;
        this.waiter = waiter;
        this.check = check;
        this.hosts = hosts;
        losses = check.losses();
        retries = new RetryTimer(world, RETRY_NANOS);
        random = world.randomness().of("lost groups");
    }

    /** Returns whether any group was lost. */
    boolean run() {
        waiter.until(
                "a promoted directory",
                () ->
                        hosts.stream()
                                .allMatch(host ->
                                        host.storage().roster().sites().firstEpoch().isPresent()));
        Set<GroupId> kept = check.plan().orElseThrow().sources().keySet();
        List<KeyspaceLocation> gone =
                directory().locations().stream()
                        .filter(its -> its.ring().isEmpty() && !kept.contains(its.group()))
                        .toList();
        for (KeyspaceLocation location : gone) {
            GroupId group = location.group();
            world.hit(Situation.PLACED_GROUP_LOST);
            if (losses.hasLostWrites(group) || location.placed().isEmpty())
                waiter.until("a record of the loss of " + group, () -> directory().isLost(group));
            if (losses.hasLostWrites(group) && random.nextBoolean())
                recreate(directory().find(group).orElseThrow());
            else
                propose(
                        "an end of the lost " + group,
                        new Command.DeleteKeyspace(location.keyspace().id()),
                        () ->
                                hosts.stream()
                                        .allMatch(host -> host.storage().roster().hasEnded(group)));
        }
        return !gone.isEmpty();
    }

    private Directory directory() {
        return hosts.getFirst().storage().roster();
    }

    private void recreate(KeyspaceLocation lost) {
        GroupId group = lost.group();
        List<NodeId> nodes =
                hosts.stream()
                        .map(SimulatedHost::id)
                        .filter(node -> !directory().placement().draining().contains(node))
                        .limit(lost.placed().orElseThrow().copies())
                        .toList();
        if (nodes.isEmpty()) return;
        losses.recreates(group, directory().placement().lastReplica());
        var change =
                new PlacementChange.Recreate(
                        group,
                        lost.placed().orElseThrow().moves(),
                        nodes,
                        List.of(),
                        LostGroups.revisionAbove(
                                lost, LostGroups.assumedMark(lost, check.epoch())));
        propose(
                "a new beginning of the lost " + group,
                new Command.ChangePlacement(change),
                () -> !directory().isLost(group));
        var isDone = new AtomicBoolean();
        var put = new Command.Put(lost.keyspace().id(), Bytes.utf8("probe"), Bytes.EMPTY);
        waiter.until(
                "a write in the recreated " + group,
                () -> {
                    if (retries.tryAcquire())
                        hosts.forEach(host -> host.propose(group, put, () -> isDone.set(true)));
                    return isDone.get();
                });
        world.hit(Situation.LOST_GROUP_RECREATED);
    }

    private void propose(String what, Command command, BooleanSupplier isDone) {
        waiter.until(
                what,
                () -> {
                    if (retries.tryAcquire())
                        hosts.forEach(host -> host.propose(GroupId.FIRST, command, () -> {}));
                    return isDone.getAsBoolean();
                });
    }
}
