package io.quorate.simulation.fault;

import io.quorate.core.command.Command;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Proposes steps of two-phase commit once more, at any later time. A new leader does that if its
 * node's copy of another group lags, which other faults bring about only rarely.
 */
public final class LateStepFaults {

    private static final long PAUSE_MEAN_NANOS = 100_000_000;

    /** Half of the steps are among so many last ones, whose transactions may still be open. */
    private static final int RECENT = 10;

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final SplittableRandom random;

    public LateStepFaults(SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.cluster = cluster;
        this.healer = healer;
        random = groups.first().world().randomness().of("late steps");
    }

    public void scheduleNext() {
        healer.after(Randomness.exponential(random, PAUSE_MEAN_NANOS), this::repeatOne);
    }

    private void repeatOne() {
        SimulatedGroup group = groups.all().get(random.nextInt(groups.all().size()));
        List<Command> steps =
                group.world().history().commands().values().stream()
                        .filter(Command.TxnStep.class::isInstance)
                        .toList();
        if (!steps.isEmpty()) {
            Command step =
                    steps.get(
                            random.nextInt(
                                    random.nextBoolean() ? 0 : Math.max(0, steps.size() - RECENT),
                                    steps.size()));
            for (SimulatedHost host : cluster.hosts()) host.propose(group.id(), step, () -> {});
        }
        scheduleNext();
    }
}
