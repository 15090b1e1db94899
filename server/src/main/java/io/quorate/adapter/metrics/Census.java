package io.quorate.adapter.metrics;

import io.quorate.core.swim.SwimStatus;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * The statistics of a node's groups, rings and peers at one moment, read in one task on the loop.
 *
 * @param groups its consensus groups, ascending
 * @param rings its quorum keyspaces, ascending
 */
public record Census(List<GroupReading> groups, List<RingReading> rings, SwimStatus liveness) {

    /** As many groups as a person looks through. It also bounds the number of series. */
    private static final int STANDING_OUT_MAX = 10;

    /** The groups in the worst trouble, and then the largest. */
    public List<GroupReading> standingOut() {
        return groups.stream()
                .sorted(
                        Comparator.comparing(GroupReading::health)
                                .thenComparingLong(group -> -group.storeBytes()))
                .limit(STANDING_OUT_MAX)
                .toList();
    }

    /** The number of groups of which something is true. */
    public long count(Predicate<GroupReading> isSo) {
        return groups.stream().filter(isSo).count();
    }

    /** The sum of a value over all groups. */
    public long sum(ToLongFunction<GroupReading> figure) {
        return groups.stream().mapToLong(figure).sum();
    }

    /** The highest value of the groups that have one; NaN if none has. */
    double max(ToDoubleFunction<GroupReading> figure) {
        return groups.stream()
                .mapToDouble(figure)
                .filter(Double::isFinite)
                .max()
                .orElse(Double.NaN);
    }
}
