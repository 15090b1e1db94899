package io.quorate.core;

import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.paxos.PaxosConfig;
import io.quorate.core.paxos.PaxosEngine;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftEngine;

import java.util.random.RandomGenerator;

/** Creates either engine with the same times and limits. */
public final class EngineFactory {

    private EngineFactory() {}

    /** An engine whose settings are those of Raft, or the nearest that Paxos has. */
    public static Engine create(
            EngineKind kind,
            RaftConfig config,
            NodeId self,
            RecoveredState recovered,
            RandomGenerator random,
            LogMemory memory) {
        return switch (kind) {
            case RAFT -> new RaftEngine(config, self, recovered, random, memory);
            case PAXOS -> new PaxosEngine(paxos(config), self, recovered, random, memory);
        };
    }

    private static PaxosConfig paxos(RaftConfig raft) {
        RaftConfig.Bounds bounds = raft.bounds();
        return new PaxosConfig(
                raft.electionTimeoutNanos(),
                raft.heartbeatNanos(),
                raft.readLease() == RaftConfig.ReadLease.ON ? raft.electionTimeoutNanos() : 0,
                new PaxosConfig.Bounds(
                        bounds.inflightMessagesMax(),
                        bounds.inflightBytesMax(),
                        bounds.appendBytesMax(),
                        bounds.unappliedBytesMax(),
                        bounds.unappliedEntriesMax(),
                        bounds.cacheBytesMax(),
                        bounds.readsWaitingMax()));
    }
}
