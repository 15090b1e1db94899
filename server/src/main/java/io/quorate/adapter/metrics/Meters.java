package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Creates the kinds of meters that this package uses, in one registry. */
final class Meters {

    /**
     * The buckets of durations: from a tenth of a millisecond, doubling, to about 3.3 s. The API's
     * {@code OperationCounts} promises these bounds.
     */
    static final List<Duration> BUCKETS =
            IntStream.range(0, 16)
                    .mapToObj(doublings -> Duration.ofNanos(100_000L << doublings))
                    .toList();

    private final MeterRegistry registry;
    private final List<MetricTable<?>> tables = new ArrayList<>();

    Meters(MeterRegistry registry) {
        this.registry = registry;
    }

    /** A label whose value is the constant's name in lower case. */
    static Tags label(String name, Enum<?> value) {
        return Tags.of(name, value.name().toLowerCase(Locale.ROOT));
    }

    /**
     * Creates a table of metrics whose names begin with the prefix. Each scrape calls {@code rows},
     * which must return a bounded number of rows. Each row's labels must be unique.
     */
    <R> MetricTable<R> table(
            String prefix, Supplier<Collection<R>> rows, Function<R, Tags> labels) {
        var table = new MetricTable<>(this, prefix, rows, labels);
        tables.add(table);
        return table;
    }

    /** Creates a table with a single row and no labels. */
    <R> MetricTable<R> row(String prefix, Supplier<R> row) {
        return table(prefix, () -> List.of(row.get()), _ -> Tags.empty());
    }

    void refreshTables() {
        tables.forEach(MetricTable::refresh);
    }

    void remove(Meter meter) {
        registry.remove(meter);
    }

    /** Registers a gauge that is 1 while the condition holds, and otherwise 0. */
    void flag(String name, String help, BooleanSupplier condition) {
        gauge(name, help, () -> condition.getAsBoolean() ? 1 : 0);
    }

    /** Registers a gauge whose value is read at each scrape. */
    void gauge(String name, String help, DoubleSupplier value) {
        gauge(name, help, Tags.empty(), value);
    }

    Gauge gauge(String name, String help, Tags tags, DoubleSupplier value) {
        return Gauge.builder(name, value, DoubleSupplier::getAsDouble)
                .description(help)
                .tags(tags)
                .strongReference(true)
                .register(registry);
    }

    /** Registers a counter whose value is read at each scrape. */
    FunctionCounter counter(String name, String help, Tags tags, DoubleSupplier value) {
        // Micrometer holds the second argument weakly. Pass the registry, which stays alive.
        return FunctionCounter.builder(name, registry, _ -> value.getAsDouble())
                .description(help)
                .tags(tags)
                .register(registry);
    }

    /** Registers a counter that the caller increments. */
    Counter counter(String name, String help, Tags tags) {
        return Counter.builder(name).description(help).tags(tags).register(registry);
    }

    Timer histogram(String name, String help) {
        return histogram(name, help, Tags.empty());
    }

    Timer histogram(String name, String help, Tags tags) {
        return Timer.builder(name)
                .description(help)
                .tags(tags)
                .serviceLevelObjectives(BUCKETS.toArray(Duration[]::new))
                .register(registry);
    }
}
