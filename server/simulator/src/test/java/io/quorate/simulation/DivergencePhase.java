package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.engine.Members;
import io.quorate.simulation.fault.DivergenceOperator;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Lets the states of a converged group diverge while a voter that needs a snapshot is away. Whose
 * state that voter gets decides the majority, so it must get none until the operator has chosen.
 */
final class DivergencePhase {

    /** Time for some comparisons and a snapshot. */
    private static final long UNATTENDED_NANOS = 3_000_000_000L;

    private final SimulatedGroup group;
    private final SimulatedCluster cluster;
    private final DivergenceOperator operator;
    private final World world;
    private final ProgressWaiter waiter;

    DivergencePhase(SimulatedGroup group, SimulatedCluster cluster, DivergenceOperator operator) {
        this.group = group;
        this.cluster = cluster;
        this.operator = operator;
        world = group.world();
        waiter = new ProgressWaiter(group, cluster);
    }

    void run(SplittableRandom random) {
        Members members = group.memberships().committedMembers();
        List<SimulatedHost> voters =
                cluster.shuffled(random).stream()
                        .filter(host -> members.voters().contains(host.id()))
                        .toList();
        if (members.isChanging() || voters.size() < 3 || !voters.stream().allMatch(this::takesPart))
            return;
        SimulatedHost absent = voters.getFirst();
        List<SimulatedHost> others = voters.subList(1, voters.size());

        absent.turnOff();
        others.forEach(new GroupConvergence(group, cluster)::requireTurnover);
        // A member that lags would take a wrong state before any comparison could tell.
        waiter.until(
                "members that have caught up",
                () -> members.ids().stream().map(cluster::host).allMatch(this::needsNothing));
        operator.setAway(true);
        // The right states are one short of a majority.
        others.stream().skip(voters.size() / 2).forEach(this::corrupt);
        SimulatedHost witness = others.getFirst();
        waiter.until("a division", () -> isDiverged(witness));
        absent.heal();
        requireNoSnapshot(absent, witness);

        operator.setAway(false);
        var convergence = new GroupConvergence(group, cluster);
        convergence.requireProgress("a group with a chosen state");
        convergence.requireConverged(_ -> false);
    }

    private boolean takesPart(SimulatedHost host) {
        return !host.isLost()
                && host.replica(group.id())
                        .filter(its -> its.state().clusterVersion() == ClusterVersion.NEWEST)
                        .filter(its ->
                                its.state().digestVerdict() instanceof DigestVerdict.Consistent)
                        .isPresent();
    }

    private boolean needsNothing(SimulatedHost host) {
        return host.replica(group.id())
                .map(its -> its.status().appliedIndex() == world.history().committed())
                .orElse(true);
    }

    private void corrupt(SimulatedHost host) {
        host.storage().states(group.id()).diverge();
        host.kill("killed, to find another digest");
        host.start();
    }

    /** If the log is enough for it to catch up, its own state ends the division. */
    private void requireNoSnapshot(SimulatedHost returned, SimulatedHost witness) {
        long end = world.nowNanos() + UNATTENDED_NANOS;
        waiter.until("a while", () -> world.nowNanos() >= end || !isDiverged(witness));
        InvariantViolation.require(
                !returned.replica(group.id()).orElseThrow().verdictCheck().hasInstalled(),
                "%s got a state of the divided %s before the operator chose one",
                returned.id(),
                group.id());
        if (isDiverged(witness)) world.hit(Situation.DIVISION_WAITED_FOR_THE_OPERATOR);
    }

    private boolean isDiverged(SimulatedHost host) {
        return host.replica(group.id()).orElseThrow().state().digestVerdict()
                instanceof DigestVerdict.Diverged;
    }
}
