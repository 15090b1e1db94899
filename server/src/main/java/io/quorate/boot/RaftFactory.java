package io.quorate.boot;

import io.quorate.boot.config.KvdConfig;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftConfig.ReadLease;
import io.quorate.core.raft.RaftEngine;

import java.security.SecureRandom;
import java.util.SplittableRandom;

/** Creates the engine for {@code --engine raft}. */
final class RaftFactory {

    private RaftFactory() {}

    static Engine engine(
            NodeId self, KvdConfig.Consensus config, RecoveredState recovered, LogMemory memory) {
        // Seed randomly: with equal timeouts on all members, every election would split the vote.
        var random = new SplittableRandom(new SecureRandom().nextLong());
        return new RaftEngine(raftConfig(config), self, recovered, random, memory);
    }

    private static RaftConfig raftConfig(KvdConfig.Consensus config) {
        return RaftConfig.defaults()
                .withTimes(config.electionTimeout().toNanos(), config.heartbeat().toNanos())
                .with(
                        switch (config.leaderLease()) {
                            case ON -> ReadLease.ON;
                            case OFF -> ReadLease.OFF;
                        });
    }
}
