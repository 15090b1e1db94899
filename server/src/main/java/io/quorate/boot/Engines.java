package io.quorate.boot;

import io.quorate.boot.config.KvdConfig;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.paxos.PaxosConfig;
import io.quorate.core.paxos.PaxosEngine;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftConfig.ReadLease;
import io.quorate.core.raft.RaftEngine;

import java.security.SecureRandom;
import java.util.SplittableRandom;

/** Creates the consensus engine that {@code --engine} names. */
final class Engines {

    private Engines() {}

    static Engine create(
            EngineKind kind,
            NodeId self,
            KvdConfig.Consensus config,
            RecoveredState recovered,
            LogMemory memory) {
        long timeout = config.electionTimeout().toNanos();
        long heartbeat = config.heartbeat().toNanos();

        // Seed randomly: with equal timeouts on all members, every election would split the vote.
        var random = new SplittableRandom(new SecureRandom().nextLong());
        return switch (kind) {
            case RAFT -> {
                ReadLease lease = config.hasLeaderLease() ? ReadLease.ON : ReadLease.OFF;
                RaftConfig raft = RaftConfig.defaults().withTimes(timeout, heartbeat).with(lease);
                yield new RaftEngine(raft, self, recovered, random, memory);
            }
            case PAXOS -> {
                long lease = config.hasLeaderLease() ? timeout : 0;
                var paxos = new PaxosConfig(timeout, heartbeat, lease, PaxosConfig.Bounds.DEFAULTS);
                yield new PaxosEngine(paxos, self, recovered, random, memory);
            }
        };
    }
}
