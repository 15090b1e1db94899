package io.quorate.cli.status;

import static java.util.stream.Collectors.toMap;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The table of consensus groups in {@code kvctl top}. The table is left out if there is only one
 * group.
 *
 * @param rates the log entries applied per second, by group number. A group has no rate if the
 *     previous screen refresh did not list that group
 */
record TopGroups(List<GroupView> groups, Map<Integer, Double> rates) {

    /** The most groups to show: what fits on a small terminal, below the members. */
    private static final int ROWS_MAX = 12;

    /**
     * The table for the next screen refresh.
     *
     * @param later the new status of each consensus group
     * @param seconds the time since the previous refresh, used to compute the rates
     */
    TopGroups next(List<GroupView> later, double seconds) {
        return new TopGroups(later, TopView.rates(applied(groups), applied(later), seconds));
    }

    private static Map<Integer, Long> applied(List<GroupView> groups) {
        return groups.stream()
                .collect(toMap(GroupView::number, group -> group.best().appliedIndex()));
    }

    private double rate(GroupView group) {
        return rates.getOrDefault(group.number(), 0.0);
    }

    /** The groups to show: those without a leader, and then the busiest. */
    List<GroupView> outstanding() {
        Comparator<GroupView> order =
                Comparator.comparing(GroupView::hasLeader)
                        .thenComparingDouble(group -> -rate(group));
        return groups.stream().sorted(order).limit(ROWS_MAX).toList();
    }

    void print(Streams streams) throws Streams.BrokenStream {
        if (groups.size() <= 1) return;
        double sum = groups.stream().mapToDouble(this::rate).sum();
        streams.line("");
        streams.line(groups.size() + " groups   " + TopView.decimal(sum) + " entries/s");
        List<GroupView> shown = outstanding();
        Table table = GroupView.table(shown);
        table.addColumn("ENTRIES/S", shown.stream().map(this::rate).map(TopView::decimal).toList());
        table.print(streams);
    }

    /** Adds all groups to the JSON object being written, unless there is only one group. */
    void fields(Json json) {
        if (groups.size() <= 1) return;
        json.objects(
                "groups",
                groups,
                group -> group.fields(json).field("entries_per_second", rate(group), 1));
    }
}
