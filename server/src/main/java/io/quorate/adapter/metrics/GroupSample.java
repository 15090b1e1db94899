package io.quorate.adapter.metrics;

import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaStatus;

/**
 * One consensus group, as this node sees it. {@code keyspace} is empty for group 1. {@code
 * storeBytes} is the size of the store's files and unflushed rows.
 */
public record GroupSample(
        GroupId id,
        String keyspace,
        ReplicaStatus replica,
        long storeBytes,
        DigestMetrics digests) {

    /**
     * The lag in log entries above which a consensus group is reported as lagging. A busy, healthy
     * group has about this many entries in flight.
     */
    private static final long LAG_ENTRIES_MAX = 1_000;

    /** The health of a group, ordered from worst to best. */
    public enum Health {
        DIVIDED,
        UNSOUND,
        NO_LEADER,
        MENDING,
        LAGGING,
        HEALTHY
    }

    /** The worst condition that applies to the group. */
    public Health health() {
        if (digests.isDiverged()) return Health.DIVIDED;
        if (digests.isCorrupt()) return Health.UNSOUND;
        if (!hasLeader()) return Health.NO_LEADER;
        if (isRepairing()) return Health.MENDING;
        return lagEntries() > LAG_ENTRIES_MAX ? Health.LAGGING : Health.HEALTHY;
    }

    public boolean leads() {
        return replica.engine().role() == EngineStatus.Role.LEADER;
    }

    public boolean hasLeader() {
        return replica.engine().leader().isPresent();
    }

    boolean isCompacting() {
        return replica.history().removed() < replica.history().compacted();
    }

    /** How much of an incoming snapshot has arrived, from 0 to 1; NaN if there is none. */
    double snapshotReceivedRatio() {
        return replica.inFlight().receiving().map(PeerMetrics::ratio).orElse(Double.NaN);
    }

    boolean isRepairing() {
        return replica.engine().role() == EngineStatus.Role.MENDING;
    }

    /**
     * The larger of two counts of committed entries: those that this node has not applied, and, on
     * a leader, those that the slowest follower lacks.
     */
    public long lagEntries() {
        EngineStatus engine = replica.engine();
        long least =
                engine.matchIndexes().values().stream().reduce(replica.appliedIndex(), Math::min);
        return Math.max(0, engine.commitIndex() - least);
    }
}
