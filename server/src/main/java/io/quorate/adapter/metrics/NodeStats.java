package io.quorate.adapter.metrics;

import io.quorate.core.swim.SwimStatus;
import io.quorate.replica.placement.PlacementStatus;
import io.quorate.replica.standby.StandbyStatus;
import io.quorate.replica.txn.TxnStats;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * The statistics of a node's groups, rings and peers at one moment, read in one task on the loop.
 * Consensus groups and rings (quorum keyspaces) are in ascending order.
 */
public record NodeStats(
        List<GroupSample> groups,
        List<RingSample> rings,
        List<KeyspaceSample> keyspaces,
        SwimStatus liveness,
        TxnStats txns,
        StandbyStatus standby,
        PlacementStatus placement) {

    /** The most consensus groups that get per-group metrics; few enough for a person to read. */
    private static final int TOP_GROUPS_MAX = 10;

    /** The groups that get per-group metrics: the least healthy first, then the largest. */
    public List<GroupSample> topGroups() {
        Comparator<GroupSample> order =
                Comparator.comparing(GroupSample::health).thenComparingLong(it -> -it.storeBytes());
        return groups.stream().sorted(order).limit(TOP_GROUPS_MAX).toList();
    }

    public long count(Predicate<GroupSample> condition) {
        return groups.stream().filter(condition).count();
    }

    public long sum(ToLongFunction<GroupSample> stat) {
        return groups.stream().mapToLong(stat).sum();
    }

    /** The maximum of a statistic over the groups that report it; NaN if none does. */
    double max(ToDoubleFunction<GroupSample> stat) {
        return groups.stream().mapToDouble(stat).filter(Double::isFinite).max().orElse(Double.NaN);
    }
}
