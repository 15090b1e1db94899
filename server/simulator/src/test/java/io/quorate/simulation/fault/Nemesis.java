package io.quorate.simulation.fault;

import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;

/** Injects each fault of the run on its own schedule, until the faults end. */
public final class Nemesis {

    private final World world;
    private final ProcessFaults processes;
    private final NetworkFaults networks;
    private final DiskFaults disks;
    private final MembershipOperator operator;
    private final ShortLeadershipFaults leaderships;
    private final SplittableRandom random;
    private final FaultHealer healer;

    /**
     * @param operations how many the clients have begun
     */
    public Nemesis(
            World world, SimulatedCluster cluster, FaultHealer healer, IntSupplier operations) {
        this.world = world;
        this.healer = healer;
        random = world.randomness().of("nemesis");
        processes = new ProcessFaults(world, cluster, healer, random.split());
        networks = new NetworkFaults(world, cluster, healer, random.split());
        disks = new DiskFaults(world, cluster, healer, operations, random.split());
        operator = new MembershipOperator(world, cluster, healer, random.split());
        leaderships =
                new ShortLeadershipFaults(
                        world, cluster, healer, processes, networks, random.split());
    }

    public void begin() {
        world.invariants().whenElected(this::elected);
        if (world.swarm().meanNanos().containsKey(FaultKind.ROT))
            operator.changeMembersInTheNextAlarm();
        for (Map.Entry<FaultKind, Long> fault : world.swarm().meanNanos().entrySet()) {
            scheduleNext(fault.getKey(), fault.getValue());
        }
    }

    private void elected(int node) {
        if (!healer.areFaultsOver()) leaderships.elected(node);
    }

    private void scheduleNext(FaultKind kind, long meanNanos) {
        world.scheduler()
                .after(
                        Randomness.exponential(random, meanNanos),
                        () -> {
                            if (healer.areFaultsOver()) return;
                            world.event("fault", Trace.NOBODY, kind.name().hashCode(), kind);
                            inject(kind);
                            scheduleNext(kind, meanNanos);
                        });
    }

    private void inject(FaultKind kind) {
        switch (kind) {
            case KILL -> processes.kill();
            case POWER_LOSS -> processes.losePower();
            case CRASH_IN_TURN -> processes.crashInTurn();
            case POWER_LOSS_EVERYWHERE -> processes.losePowerEverywhere();
            case PAUSE -> processes.pause();
            case SLOW_NODE -> processes.slow();
            case JUMP_CLOCK -> processes.jumpClock();
            case CHANGE_CLOCK_RATE -> processes.changeClockRate();
            case ISOLATE -> networks.isolate();
            case HALVE -> networks.halve();
            case ONE_WAY -> networks.oneWay();
            case PARTIAL -> networks.partial();
            case BRIDGE -> networks.bridge();
            case FLAP -> networks.flap();
            case RESET -> networks.reset();
            case TURBULENCE -> networks.disturb();
            case LATE_ANSWERS -> networks.delayIncoming();
            case CUT_CLIENT_OFF -> networks.cutClientOff();
            case SHORT_LEADERSHIPS -> leaderships.begin();
            case CHANGE_MEMBERS -> operator.changeMembers();
            case HAND_OVER -> operator.transferLeadership();
            case CRASH_AT_DISK_OPERATION -> disks.crashAtOperation();
            case SLOW_DISK -> disks.slow();
            case STALL_DISK -> disks.stall();
            case DISK_ERROR -> disks.fail();
            case DISK_FULL -> disks.fill();
            case DAMAGE -> disks.corruptJournal();
            case ROT -> disks.corruptStore();
            case LOSE_DISK -> disks.lose();
            case STALL_STORE -> disks.stallStore();
            case FLUSH_STORE -> disks.flushStore();
        }
    }
}
