package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonParseException;

import io.quorate.cli.move.source.ExportMarkers;
import io.quorate.cli.move.source.JsonFields;
import io.quorate.client.Bytes;

/** The first line of an export: which cluster, keyspace, prefix and revision it is from. */
record ExportHeader(String cluster, String keyspace, long keyspaceId, Bytes prefix, long revision) {

    static ExportHeader of(JsonFields line) throws JsonParseException {
        if (line.count("format") != ExportMarkers.FORMAT) throw line.error("another format");
        return new ExportHeader(
                line.text("cluster_id"),
                line.text("keyspace"),
                line.count("keyspace_id"),
                line.bytes("prefix"),
                line.count("revision"));
    }

    ExportHeader at(long otherRevision) {
        return new ExportHeader(cluster, keyspace, keyspaceId, prefix, otherRevision);
    }
}
