package io.quorate.simulation.fault;

import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.SplittableRandom;

/** Injects crashes, power losses, pauses and clock faults. */
final class ProcessFaults {

    private static final long MILLISECOND = 1_000_000;

    private final World world;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final SplittableRandom random;

    ProcessFaults(
            World world, SimulatedCluster cluster, FaultHealer healer, SplittableRandom random) {
        this.world = world;
        this.cluster = cluster;
        this.healer = healer;
        this.random = random;
    }

    private SimulatedHost victim() {
        return cluster.anyHost(random);
    }

    void kill() {
        kill(victim());
    }

    void kill(SimulatedHost host) {
        host.kill("killed");
        host.startLater();
    }

    void losePower() {
        SimulatedHost host = victim();
        host.losePower("power lost");
        host.startLater();
    }

    void crashInTurn() {
        victim().armCrash(random.nextInt(random.nextBoolean() ? 5 : 60));
    }

    void losePowerEverywhere() {
        world.hit(Situation.POWER_LOST_EVERYWHERE);
        for (SimulatedHost host : cluster.hosts()) {
            host.losePower("power lost everywhere");
            host.startLater();
        }
    }

    /** The process does not run, or its whole machine. */
    void pause() {
        SimulatedHost host = victim();
        if (host.process().isEmpty() || host.isPaused()) return;
        world.hit(Situation.PROCESS_PAUSED);
        if (host.isLeader()) world.hit(Situation.LEADER_PAUSED);
        host.pause();
        long nanos = Randomness.logarithmic(random, 10 * MILLISECOND, 2_000 * MILLISECOND);
        int life = host.life();
        healer.after(
                nanos,
                () -> {
                    if (host.life() == life) host.resume();
                });
    }

    void slow() {
        SimulatedHost host = victim();
        world.hit(Situation.SLOW_NODE);
        host.slow((double) Randomness.logarithmic(random, 2, 300));
        healer.after(
                Randomness.logarithmic(random, 50 * MILLISECOND, 2_000 * MILLISECOND),
                () -> host.slow(1));
    }

    void jumpClock() {
        SimulatedHost host = victim();
        world.hit(Situation.CLOCK_JUMPED);
        long nanos = Randomness.logarithmic(random, MILLISECOND, 20_000 * MILLISECOND);
        host.clock().jump(world.nowNanos(), nanos);
    }

    void changeClockRate() {
        SimulatedHost host = victim();
        world.hit(Situation.CLOCK_RATE_CHANGED);
        SwarmConfig.Clocks clocks = world.swarm().clocks();
        double rate = random.nextDouble(clocks.slowest(), clocks.fastest());
        host.clock().rate(world.nowNanos(), rate);
        healer.after(
                Randomness.logarithmic(random, 100 * MILLISECOND, 5_000 * MILLISECOND),
                () -> host.clock().rate(world.nowNanos(), 1));
    }
}
