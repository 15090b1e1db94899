package io.quorate.adapter.metrics;

import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The sum of a counter that each replica has. The sum includes what removed replicas had counted,
 * because Prometheus treats a falling counter as a restart. Only the thread that scrapes uses it.
 */
final class MonotonicSum<R> implements ToDoubleFunction<List<R>> {

    private final Function<R, GroupId> id;
    private final ToLongFunction<R> count;
    private Map<GroupId, Long> seen = Map.of();
    private long sum;

    MonotonicSum(Function<R, GroupId> id, ToLongFunction<R> count) {
        this.id = id;
        this.count = count;
    }

    @Override
    public double applyAsDouble(List<R> replicas) {
        Map<GroupId, Long> before = seen;
        seen = replicas.stream().collect(Collectors.toMap(id, count::applyAsLong));
        seen.forEach((group, now) -> sum += Math.max(0, now - before.getOrDefault(group, 0L)));
        return (double) sum;
    }
}
