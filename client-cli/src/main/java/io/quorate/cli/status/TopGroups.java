package io.quorate.cli.status;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The groups in {@code kvctl top}, which shows none if there is only group 1.
 *
 * @param rates entries per second by group number, for the groups that the previous refresh had too
 */
record TopGroups(List<GroupView> groups, Map<Integer, Double> rates) {

    /** The most groups to show: what fits on a small terminal, below the members. */
    private static final int ROWS_MAX = 12;

    /** The next refresh, with the rates since this one. */
    TopGroups next(List<GroupView> later, double seconds) {
        var before = new TreeMap<Integer, Long>();
        groups.forEach(group -> before.put(group.number(), group.best().appliedIndex()));
        var since = new TreeMap<Integer, Double>();
        for (GroupView group : later) {
            if (!before.containsKey(group.number())) continue;
            long entries = group.best().appliedIndex() - before.get(group.number());
            since.put(group.number(), Math.max(0, entries) / seconds);
        }
        return new TopGroups(later, since);
    }

    private double rate(GroupView group) {
        return rates.getOrDefault(group.number(), 0.0);
    }

    /** The groups to show: those without a leader, and then the busiest. */
    List<GroupView> outstanding() {
        return groups.stream()
                .sorted(
                        Comparator.comparing(GroupView::hasLeader)
                                .thenComparingDouble(group -> -rate(group)))
                .limit(ROWS_MAX)
                .toList();
    }

    void print(Streams streams) throws Streams.BrokenStream {
        if (groups.size() <= 1) return;
        double sum = groups.stream().mapToDouble(this::rate).sum();
        streams.line("");
        streams.line(groups.size() + " groups   " + TopView.decimal(sum) + " entries/s");
        Table table = GroupView.table("ENTRIES/S");
        outstanding().forEach(group -> group.row(table, TopView.decimal(rate(group))));
        table.print(streams);
    }

    /** Adds all groups to the object that is open. */
    Json fields(Json json) {
        if (groups.size() <= 1) return json;
        json.list("groups");
        for (GroupView group : groups) {
            group.fields(json.object()).field("entries_per_second", rate(group), 1).end();
        }
        return json.endList();
    }
}
