package io.quorate.simulation.node;

import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftConfig.ReadLease;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.world.World;

import java.util.SplittableRandom;

/** The settings with which a node starts. */
public final class NodeSettings {

    private NodeSettings() {}

    /** Where nodes keep leases, one may be started again with other settings than before. */
    public static RaftConfig of(SimulatedHost host, World world) {
        SwarmConfig swarm = world.swarm();
        RaftConfig usual = swarm.raft().with(swarm.clocks().lease(host.index()));
        if (!swarm.clocks().areGood()) return usual;
        SplittableRandom chance =
                world.randomness().of("settings", host.index() * 1_000 + host.life());
        return switch (chance.nextInt(6)) {
            case 0 -> usual.with(ReadLease.OFF);
            case 1 -> usual.withTimes(usual.electionTimeoutNanos() / 2, usual.heartbeatNanos() / 2);
            default -> usual;
        };
    }
}
