package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Metrics that are read at each scrape. Each column is a metric, with one time series per row.
 * Rows, such as peers, may come and go. Only the thread that scrapes refreshes a table.
 */
final class MetricTable<R> {

    private final Meters meters;
    private final String prefix;
    private final Supplier<Collection<R>> source;
    private final Function<R, Tags> labels;
    private final List<Function<Tags, Meter>> columns = new ArrayList<>();
    private final Map<Tags, R> rows = new HashMap<>();
    private final Map<Tags, List<Meter>> series = new HashMap<>();

    MetricTable(
            Meters meters,
            String prefix,
            Supplier<Collection<R>> source,
            Function<R, Tags> labels) {
        this.meters = meters;
        this.prefix = prefix;
        this.source = source;
        this.labels = labels;
    }

    void gauge(String name, String help, ToDoubleFunction<R> value) {
        columns.add(row -> meters.gauge(prefix + name, help, row, cell(row, value)));
    }

    /** Adds a gauge that is 1 while the condition holds, and otherwise 0. */
    void flag(String name, String help, Predicate<R> condition) {
        gauge(name, help, row -> condition.test(row) ? 1 : 0);
    }

    void counter(String name, String help, ToDoubleFunction<R> value) {
        columns.add(row -> meters.counter(prefix + name, help, row, cell(row, value)));
    }

    private DoubleSupplier cell(Tags row, ToDoubleFunction<R> value) {
        return () -> value.applyAsDouble(rows.get(row));
    }

    /** Registers the series of new rows, and removes the series of rows that are gone. */
    void refresh() {
        rows.clear();
        for (R row : source.get()) rows.put(labels.apply(row), row);
        for (Tags row : List.copyOf(series.keySet())) {
            if (!rows.containsKey(row)) series.remove(row).forEach(meters::remove);
        }
        for (Tags row : rows.keySet()) series.computeIfAbsent(row, this::register);
    }

    private List<Meter> register(Tags row) {
        return columns.stream().map(column -> column.apply(row)).toList();
    }
}
