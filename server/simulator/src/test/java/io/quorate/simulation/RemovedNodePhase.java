package io.quorate.simulation;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaInput.ReadLevel;
import io.quorate.replica.node.RemovalGuard;
import io.quorate.simulation.fault.FaultHealer;
import io.quorate.simulation.fault.MembershipOperator;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * The ending in which the only node of a placed group is removed while it is down, and returns. It
 * can elect itself, which the removed nodes of the other phases seldom can. So only its knowledge
 * of the removal keeps it from serving, and {@code RemovalCheck} fails the run if it does serve.
 */
final class RemovedNodePhase {

    private static final long RETRY_NANOS = 100_000_000;
    private static final long WAIT_NANOS = RemovalGuard.WAIT_PERIODS * PlacementPlan.REPORT_NANOS;
    private static final String KEYSPACE = "returning";

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final World world;
    private final ProgressWaiter waiter;
    private final RetryTimer retries;
    private final SplittableRandom random;
    private final MembershipOperator operator;
    private int acknowledged;
    private int eventualReads;

    RemovedNodePhase(SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.cluster = cluster;
        world = groups.first().world();
        waiter = new ProgressWaiter(groups.first(), cluster);
        retries = new RetryTimer(world, RETRY_NANOS);
        random = world.randomness().of("removed node");
        operator = new MembershipOperator(world, cluster, healer, random);
    }

    /** Runs if the healed cluster has a learner, which group 1 can do without. */
    void run() {
        if (members().isChanging()) return;
        if (members().ids().stream().map(cluster::host).anyMatch(SimulatedHost::isLost)) return;
        var pause = new Command.ChangePlacement(new PlacementChange.SetPaused(true));
        repeat(
                "a pause",
                () -> ask(pause),
                () -> groups.directory().current().placement().isPaused());
        cluster.shuffled(random).stream()
                .filter(host -> members().staysLearner(host.id()))
                .findFirst()
                .ifPresent(this::removeAndReturn);
    }

    private void removeAndReturn(SimulatedHost host) {
        GroupId group = createGroupOn(host);
        Runnable calls = () -> call(host, group);
        repeat("a write to the new group", calls, () -> acknowledged > 0);
        host.losePower("seems lost");
        var leaving = new TreeSet<NodeId>(List.of(host.id()));
        repeat("a removal", () -> operator.remove(leaving), () -> members().isRemoved(host.id()));

        acknowledged = 0;
        eventualReads = 0;
        long startNanos = world.nowNanos();
        cut(host, true);
        host.start();
        repeat("an eventual read", calls, () -> eventualReads > 0);
        repeat("an end of the wait for the cluster", calls, () -> acknowledged > 0);
        InvariantViolation.require(
                world.nowNanos() - startNanos >= WAIT_NANOS,
                "%s serves %s without waiting to hear from the cluster",
                host.id(),
                group);

        cut(host, false);
        repeat("a meeting with a member", calls, host.removalCheck()::wasTold);
        repeatFor(WAIT_NANOS / 2, calls);

        cut(host, true);
        host.losePower("power lost after its removal");
        host.start();
        repeatFor(2 * WAIT_NANOS, calls);
        world.hit(Situation.REMOVED_NODE_RETURNED);
    }

    private GroupId createGroupOn(SimulatedHost host) {
        var keyspace =
                new Command.CreateKeyspace(
                        KEYSPACE, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        Route route =
                Route.InGroup.placedOn(world.invariants().kind(), 1, List.of(host.id()), List.of());
        var creation = new Command.CreateRoutedKeyspace(keyspace, route);
        repeat("a group with one copy", () -> ask(creation), () -> location().isPresent());
        return location().orElseThrow().group();
    }

    private Optional<KeyspaceLocation> location() {
        return groups.directory().current().named(KEYSPACE);
    }

    /** Sends a write, a linearizable read and an eventual read. */
    private void call(SimulatedHost host, GroupId group) {
        int keyspace = location().orElseThrow().keyspace().id();
        var put = new Command.Put(keyspace, Bytes.utf8("probe"), Bytes.EMPTY);
        host.propose(group, put, () -> acknowledged++);
        host.ask(group, read(ReadLevel.LINEARIZABLE, () -> acknowledged++));
        host.ask(group, read(ReadLevel.EVENTUAL, () -> eventualReads++));
    }

    private static ReplicaInput.Read read(ReadLevel level, Runnable served) {
        return new ReplicaInput.Read(level, ReadCallback.of((_, _) -> served.run(), _ -> {}));
    }

    private void cut(SimulatedHost host, boolean isCut) {
        for (SimulatedHost other : cluster.hosts()) {
            if (other == host) continue;
            cluster.network().cut(host.index(), other.index(), isCut);
            cluster.network().cut(other.index(), host.index(), isCut);
        }
    }

    private void ask(Command command) {
        cluster.leader().ifPresent(leader -> leader.propose(GroupId.FIRST, command, () -> {}));
    }

    private void repeatFor(long nanos, Runnable request) {
        long endNanos = world.nowNanos() + nanos;
        repeat("a while", request, () -> world.nowNanos() >= endNanos);
    }

    private void repeat(String what, Runnable request, BooleanSupplier isDone) {
        waiter.until(
                what,
                () -> {
                    if (isDone.getAsBoolean()) return true;
                    if (retries.tryAcquire()) request.run();
                    return false;
                });
    }

    private Members members() {
        return groups.first().memberships().committedMembers();
    }
}
