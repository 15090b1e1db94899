package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonParseException;

import io.quorate.client.Bytes;

/** What an export holds, as its first line says. */
record ExportHead(String cluster, String keyspace, long keyspaceId, Bytes prefix, long revision) {

    static ExportHead of(Fields line) throws JsonParseException {
        if (line.count("format") != ExportFrame.FORMAT) throw line.wrong("another format");
        return new ExportHead(
                line.text("cluster_id"),
                line.text("keyspace"),
                line.count("keyspace_id"),
                line.bytes("prefix"),
                line.count("revision"));
    }

    ExportHead at(long otherRevision) {
        return new ExportHead(cluster, keyspace, keyspaceId, prefix, otherRevision);
    }
}
