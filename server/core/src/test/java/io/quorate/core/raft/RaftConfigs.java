package io.quorate.core.raft;

/** Variations of a Raft configuration that only tests need. */
public final class RaftConfigs {

    private RaftConfigs() {}

    public static RaftConfig withBounds(RaftConfig config, RaftConfig.Bounds bounds) {
        return new RaftConfig(
                config.electionTimeoutNanos(), config.heartbeatNanos(), bounds, config.readLease());
    }
}
