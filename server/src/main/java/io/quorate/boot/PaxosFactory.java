package io.quorate.boot;

import io.quorate.boot.config.KvdConfig;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.paxos.PaxosConfig;
import io.quorate.core.paxos.PaxosEngine;

import java.security.SecureRandom;
import java.util.SplittableRandom;

/** Creates the engine for {@code --engine paxos}. */
final class PaxosFactory {

    private PaxosFactory() {}

    static Engine engine(
            NodeId self, KvdConfig.Consensus config, RecoveredState recovered, LogMemory memory) {
        long timeout = config.electionTimeout().toNanos();
        long heartbeat = config.heartbeat().toNanos();
        long lease =
                switch (config.leaderLease()) {
                    case ON -> timeout;
                    case OFF -> 0;
                };
        var paxos = new PaxosConfig(timeout, heartbeat, lease, PaxosConfig.Bounds.DEFAULTS);
        var random = new SplittableRandom(new SecureRandom().nextLong());
        return new PaxosEngine(paxos, self, recovered, random, memory);
    }
}
