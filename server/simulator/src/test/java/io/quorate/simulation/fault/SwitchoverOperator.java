package io.quorate.simulation.fault;

import io.quorate.core.engine.GroupId;
import io.quorate.simulation.StandbyPlan;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.World;

import java.util.SplittableRandom;
import java.util.TreeSet;

/** Moves the votes from site to site while the faults last, also before the last move is done. */
public final class SwitchoverOperator {

    private final StandbyPlan plan;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final SplittableRandom random;
    private final MembershipOperator operator;
    private final long meanNanos;

    public SwitchoverOperator(
            SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        World world = groups.first().world();
        this.plan = groups.standby().orElseThrow();
        this.cluster = cluster;
        this.healer = healer;
        random = world.randomness().of("switchovers");
        operator = new MembershipOperator(world, cluster, healer, random.split());
        meanNanos = Randomness.logarithmic(random, 150_000_000, 5_000_000_000L);
    }

    public void scheduleNext() {
        healer.after(
                Randomness.exponential(random, meanNanos),
                () -> {
                    cluster.leader()
                            .filter(leader -> leader.isUp() && !leader.isPaused())
                            .ifPresent(this::switchOver);
                    scheduleNext();
                });
    }

    private void switchOver(SimulatedHost leader) {
        String site = StandbyPlan.SITES.get(random.nextInt(2));
        var voters =
                new TreeSet<>(
                        leader.replica(GroupId.FIRST)
                                .orElseThrow()
                                .engine()
                                .view()
                                .members()
                                .target()
                                .ids());
        voters.removeIf(id -> !plan.siteOf(cluster.host(id).index()).equals(site));
        operator.switchOver(leader, voters);
    }
}
