package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonParseException;

import io.quorate.cli.move.source.ExportMarkers;
import io.quorate.cli.move.source.JsonFields;
import io.quorate.client.Bytes;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The first line of an export file. It records where the keys came from: the cluster, the keyspace,
 * the partition and key prefix that were exported, and the revision.
 *
 * @param history identifies the keyspace's timeline (not its MVCC history). A restore, disaster
 *     recovery or wipe of the cluster starts a new timeline. Empty if a release before 0.5.0 wrote
 *     the file.
 * @param partitions how many partitions the keyspace has; 0 if the keyspace is not partitioned, or
 *     if a release before 0.5.0 wrote the file
 * @param partition the number of the exported partition, if the export covers only one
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
     * Whether this header names the same source as {@code begun}, the header of an interrupted
     * export. Compares the cluster, keyspace, partition and prefix. Also compares the keyspace's
     * timeline, which changes when the cluster is restored or wiped. Ignores the revision.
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
