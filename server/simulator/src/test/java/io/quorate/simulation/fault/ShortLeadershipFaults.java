package io.quorate.simulation.fault;

import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.SplittableRandom;

/**
 * For a while, each new leader fails soon after its election: with some entries of earlier terms
 * replicated and none of its own (Figure 8 of the Raft paper), or as its lease has just begun.
 */
final class ShortLeadershipFaults {

    private static final long MICROSECOND = 1_000;

    private final World world;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final ProcessFaults processes;
    private final NetworkFaults networks;
    private final SplittableRandom random;
    private long untilNanos;

    ShortLeadershipFaults(
            World world,
            SimulatedCluster cluster,
            FaultHealer healer,
            ProcessFaults processes,
            NetworkFaults networks,
            SplittableRandom random) {
        this.world = world;
        this.cluster = cluster;
        this.healer = healer;
        this.processes = processes;
        this.networks = networks;
        this.random = random;
    }

    /** Leaders fall from now on, for some time; one that leads now is the first. */
    void begin() {
        long millis = Randomness.logarithmic(random, 500, 4_000);
        untilNanos = world.nowNanos() + millis * 1_000 * MICROSECOND;
        cluster.leader().ifPresent(this::fall);
    }

    /** A node has come to lead. */
    void elected(int node) {
        if (world.nowNanos() >= untilNanos) return;
        for (SimulatedHost host : cluster.hosts()) {
            if (host.index() == node) fallSoon(host);
        }
    }

    private void fallSoon(SimulatedHost host) {
        long nanos = Randomness.logarithmic(random, 100 * MICROSECOND, 60_000 * MICROSECOND);
        int life = host.life();
        healer.after(
                nanos,
                () -> {
                    boolean isStill = host.isLeader() && host.life() == life;
                    if (isStill && world.nowNanos() < untilNanos) fall(host);
                });
    }

    private void fall(SimulatedHost host) {
        world.hit(Situation.LEADERSHIP_WAS_SHORT);
        if (random.nextBoolean()) processes.kill(host);
        else networks.isolate(host);
    }
}
