package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Gauges whose label sets change over time, such as one per peer. For the scrape thread. */
final class GaugeTables {

    private final Meters meters;
    private final List<Table<?>> tables = new ArrayList<>();

    GaugeTables(Meters meters) {
        this.meters = meters;
    }

    /**
     * Creates a table of gauges.
     *
     * @param prefix the prefix of its metric names
     * @param rows supplies the rows at each scrape; their number must be bounded
     * @param labels gives each row its unique labels
     */
    <R> Table<R> of(String prefix, Supplier<Collection<R>> rows, Function<R, Tags> labels) {
        var table = new Table<>(prefix, rows, labels);
        tables.add(table);
        return table;
    }

    /** Registers the series of new rows, and removes the series of rows that are gone. */
    void refresh() {
        tables.forEach(Table::refresh);
    }

    /** A table of gauges: each column is a metric, with one series for each row. */
    final class Table<R> {

        private final String prefix;
        private final Supplier<Collection<R>> source;
        private final Function<R, Tags> labels;
        private final List<Function<Tags, Meter>> columns = new ArrayList<>();
        private final Map<Tags, R> rows = new HashMap<>();
        private final Map<Tags, List<Meter>> series = new HashMap<>();

        private Table(String prefix, Supplier<Collection<R>> source, Function<R, Tags> labels) {
            this.prefix = prefix;
            this.source = source;
            this.labels = labels;
        }

        Table<R> gauge(String name, String help, ToDoubleFunction<R> value) {
            columns.add(
                    row ->
                            meters.gauge(
                                    prefix + name,
                                    help,
                                    row,
                                    () -> value.applyAsDouble(rows.get(row))));
            return this;
        }

        Table<R> flag(String name, String help, Predicate<R> condition) {
            return gauge(name, help, row -> condition.test(row) ? 1 : 0);
        }

        private void refresh() {
            rows.clear();
            for (R row : source.get()) rows.put(labels.apply(row), row);
            for (Tags row : List.copyOf(series.keySet())) {
                if (!rows.containsKey(row)) series.remove(row).forEach(meters.registry()::remove);
            }
            for (Tags row : rows.keySet()) series.computeIfAbsent(row, this::register);
        }

        private List<Meter> register(Tags row) {
            return columns.stream().map(column -> column.apply(row)).toList();
        }
    }
}
