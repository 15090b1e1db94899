package io.quorate.cli.keyspace;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.Partitions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The size and write rate of each partition, with warnings about a partition that is far above the
 * others.
 */
record PartitionReport(List<Row> rows) {

    /**
     * A partition is reported as an outlier if it reaches this multiple of the other partitions'
     * mean.
     */
    private static final int FACTOR = 3;

    /**
     * A partition with fewer bytes than this is never reported as too large, because the sizes of
     * small partitions vary widely by chance. {@link #WRITES_MIN} is the corresponding minimum for
     * a partition's write rate.
     */
    private static final long BYTES_MIN = 1 << 20;

    private static final long WRITES_MIN = 50;

    record Row(int number, Partitions.Partition partition, long writesPerSecond) {

        long bytes() {
            return partition.bytes();
        }
    }

    /**
     * Builds the report from two samples of the partitions. Each write creates one revision, so the
     * difference in revisions gives the write rate.
     */
    static PartitionReport of(Partitions before, Partitions after, Duration between) {
        List<Row> rows = new ArrayList<>();
        for (Partitions.Partition now : after.all()) {
            long writes = now.revision() - before.all().get(rows.size()).revision();
            rows.add(new Row(rows.size(), now, Math.round(writes * 1e9 / between.toNanos())));
        }
        return new PartitionReport(rows);
    }

    /** One warning for each metric (bytes, writes) in which a partition is far above the others. */
    List<String> warnings() {
        return Stream.concat(
                        outlier(Row::bytes, BYTES_MIN, "bytes").stream(),
                        outlier(Row::writesPerSecond, WRITES_MIN, "writes").stream())
                .toList();
    }

    private Optional<String> outlier(ToLongFunction<Row> figure, long min, String unit) {
        Row top = Collections.max(rows, Comparator.comparingLong(figure));
        long own = figure.applyAsLong(top);
        long all = rows.stream().mapToLong(figure).sum();
        if (own < min || own < FACTOR * ((all - own) / (rows.size() - 1))) return Optional.empty();
        return Optional.of(
                ("partition %s has %s percent of all %s: one key or partition key may"
                                + " be much too %s.")
                        .formatted(
                                top.number(),
                                100 * own / all,
                                unit,
                                unit.equals("bytes") ? "large" : "busy"));
    }

    Table table() {
        var table = new Table("PARTITION", "GROUP", "KEYS", "BYTES", "WRITES/S");
        for (Row row : rows)
            table.row(
                    LongStream.of(
                                    row.number(),
                                    row.partition().group(),
                                    row.partition().keys(),
                                    row.bytes(),
                                    row.writesPerSecond())
                            .mapToObj(Long::toString)
                            .toArray(String[]::new));
        return table;
    }

    void fields(Json json) {
        json.list("partition_stats");
        for (Row row : rows)
            json.object()
                    .field("partition", row.number())
                    .field("group", row.partition().group())
                    .field("keys", row.partition().keys())
                    .field("bytes", row.bytes())
                    .field("writes_per_second", row.writesPerSecond())
                    .end();
        json.endList();
    }
}
