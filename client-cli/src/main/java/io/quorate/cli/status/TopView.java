package io.quorate.cli.status;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Text;
import io.quorate.cli.status.MemberStatuses.Row;
import io.quorate.client.MemberStatus;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What {@code kvctl top} shows at one refresh: the members, and how fast each has applied log
 * entries since the previous refresh.
 *
 * @param rates log entries per second by member id, for the members that answered at both refreshes
 */
record TopView(MemberStatuses cluster, long atNanos, Map<String, Double> rates, TopGroups groups) {

    /** The first screen of {@code kvctl top}. It has no rates, because a rate needs two samples. */
    static TopView first(MemberStatuses cluster, List<GroupView> groups, long atNanos) {
        return new TopView(cluster, atNanos, Map.of(), new TopGroups(groups, Map.of()));
    }

    /**
     * Builds the next screen of {@code kvctl top} from a new sample. Its rates cover the time
     * between the previous sample and the new one.
     */
    TopView next(MemberStatuses now, List<GroupView> groupsNow, long nowNanos) {
        double seconds = Math.max(1, nowNanos - atNanos) / 1e9;
        Map<String, Double> rates = rates(applied(cluster), applied(now), seconds);
        return new TopView(now, nowNanos, rates, groups.next(groupsNow, seconds));
    }

    /**
     * How many log entries each member or group has applied per second. {@code before} and {@code
     * now} hold the applied indexes of two samples. Omits keys that are missing from either map.
     */
    static <K> Map<K, Double> rates(Map<K, Long> before, Map<K, Long> now, double seconds) {
        var rates = new HashMap<K, Double>();
        for (K key : before.keySet()) {
            if (now.containsKey(key))
                rates.put(key, Math.max(0, now.get(key) - before.get(key)) / seconds);
        }
        return rates;
    }

    private static Map<String, Long> applied(MemberStatuses cluster) {
        var applied = new TreeMap<String, Long>();
        for (MemberStatus status : cluster.statuses()) {
            applied.put(status.header().node(), status.appliedIndex());
        }
        return applied;
    }

    /** How many log entries the cluster applies per second, taken from its fastest member. */
    private double entriesPerSecond() {
        return rates.values().stream().mapToDouble(Double::doubleValue).max().orElse(0);
    }

    private String leader() {
        return cluster.statuses().stream()
                .filter(status -> status.role() == MemberStatus.Role.LEADER)
                .max(Comparator.comparingLong(status -> status.header().term()))
                .map(status -> status.header().node())
                .orElse("");
    }

    private long term() {
        return cluster.max(status -> status.header().term());
    }

    private long revision() {
        return cluster.max(status -> status.header().revision());
    }

    void print(Streams streams) throws Streams.BrokenStream {
        streams.line(
                "leader %s   %s %d   revision %d   %s entries/s"
                        .formatted(
                                leader().isEmpty() ? "none" : leader(),
                                cluster.termLabel(),
                                term(),
                                revision(),
                                decimal(entriesPerSecond())));
        new MemberTable(cluster)
                .progress()
                .column("ENTRIES/S", (row, _) -> rate(row.id()).map(TopView::decimal).orElse(""))
                .column("JOURNAL", (_, status) -> Text.size(status.journalBytes()))
                .column("STORE", (_, status) -> Text.size(status.storeBytes()))
                .column("ANSWER", (row, _) -> decimal(row.nanos() / 1e6) + " ms")
                .address()
                .build()
                .print(streams);
        groups.print(streams);
    }

    private Optional<Double> rate(String id) {
        return Optional.ofNullable(rates.get(id));
    }

    static String decimal(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    /** Writes the view as JSON. Fields shared with {@code kvctl status} have the same names. */
    void fields(Json json) {
        json.field("leader", leader())
                .field("term", term())
                .field("revision", revision())
                .field("entries_per_second", entriesPerSecond(), 1)
                .objects("members", cluster.rows(), row -> fields(json, row));
        groups.fields(json);
    }

    private void fields(Json json, Row row) {
        String id = cluster.nameOf(row).orElse("");
        json.field("address", row.address()).field("up", row.status().isPresent()).field("id", id);
        if (row.status().isEmpty()) {
            json.field("problem", row.problem());
            return;
        }
        MemberStatus status = row.status().get();
        cluster.progressFields(json, status);
        rate(id).ifPresent(rate -> json.field("entries_per_second", rate, 1));
        json.field("journal_bytes", status.journalBytes())
                .field("store_bytes", status.storeBytes())
                .field("answer_ms", row.nanos() / 1e6, 1)
                .field("version", status.version());
    }
}
