package io.quorate.adapter.metrics;

import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The sum of a counter that each replica has. It keeps what removed replicas had counted, because
 * Prometheus treats a falling counter as a restart. Only the thread that scrapes uses it.
 */
final class MonotonicSum<R> implements DoubleSupplier {

    private final Supplier<List<R>> replicas;
    private final Function<R, GroupId> id;
    private final ToLongFunction<R> count;
    private Map<GroupId, Long> seen = Map.of();
    private long sum;

    MonotonicSum(Supplier<List<R>> replicas, Function<R, GroupId> id, ToLongFunction<R> count) {
        this.replicas = replicas;
        this.id = id;
        this.count = count;
    }

    @Override
    public double getAsDouble() {
        Map<GroupId, Long> before = seen;
        seen = replicas.get().stream().collect(Collectors.toMap(id, count::applyAsLong));
        seen.forEach((group, now) -> sum += Math.max(0, now - before.getOrDefault(group, 0L)));
        return (double) sum;
    }
}
