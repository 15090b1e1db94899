package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonParseException;

import io.quorate.cli.move.source.ExportMarkers;
import io.quorate.cli.move.source.JsonFields;
import io.quorate.client.Bytes;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The first line of an export: which cluster, history, keyspace, scope and revision it is from.
 *
 * @param history empty in an export of a release before 0.5.0
 * @param partitions how many partitions the keyspace has; 0 if it is not partitioned, or {@code
 *     history} is empty
 * @param partition present if the export covers only that partition
 */
record ExportHeader(
        String cluster,
        Optional<KeyspaceHistory> history,
        String keyspace,
        long keyspaceId,
        long partitions,
        OptionalLong partition,
        Bytes prefix,
        long revision) {

    static ExportHeader of(JsonFields line) throws JsonParseException {
        if (line.count("format") != ExportMarkers.FORMAT) throw line.error("another format");
        return new ExportHeader(
                line.text("cluster_id"),
                KeyspaceHistory.read(line),
                line.text("keyspace"),
                line.count("keyspace_id"),
                line.has(ExportMarkers.PARTITIONS) ? line.count(ExportMarkers.PARTITIONS) : 0,
                line.has(ExportMarkers.PARTITION)
                        ? OptionalLong.of(line.count(ExportMarkers.PARTITION))
                        : OptionalLong.empty(),
                line.bytes("prefix"),
                line.count("revision"));
    }

    /**
     * Whether the export {@code begun} covers the same cluster, history, keyspace, partition and
     * prefix as this one. The revisions may differ.
     */
    boolean hasSameSource(ExportHeader begun) {
        return cluster.equals(begun.cluster)
                && begun.history.map(history.orElseThrow()::continues).orElse(true)
                && keyspace.equals(begun.keyspace)
                && keyspaceId == begun.keyspaceId
                && partitions == begun.partitions
                && partition.equals(begun.partition)
                && prefix.equals(begun.prefix);
    }
}
