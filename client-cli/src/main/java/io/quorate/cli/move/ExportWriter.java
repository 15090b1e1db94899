package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;

import io.quorate.cli.move.source.Entry;
import io.quorate.cli.move.source.ExportMarkers;
import io.quorate.cli.move.source.KeyTtl;
import io.quorate.client.Bytes;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

final class ExportWriter {

    private final JsonGenerator json;

    ExportWriter(OutputStream out) throws IOException {
        json = new JsonFactoryBuilder().rootValueSeparator("").build().createGenerator(out);
    }

    void begin(ExportHeader head) throws IOException {
        json.writeStartObject();
        json.writeStringField("export", "begin");
        json.writeNumberField("format", ExportMarkers.FORMAT);
        json.writeStringField("cluster_id", head.cluster());
        KeyspaceHistory history = head.history().orElseThrow();
        json.writeNumberField(KeyspaceHistory.EPOCH, history.epoch());
        json.writeNumberField(KeyspaceHistory.GROUP, history.group());
        json.writeStringField(KeyspaceHistory.ID, history.id());
        json.writeStringField("keyspace", head.keyspace());
        json.writeNumberField("keyspace_id", head.keyspaceId());
        if (head.partitions() > 0)
            json.writeNumberField(ExportMarkers.PARTITIONS, head.partitions());
        if (head.partition().isPresent())
            json.writeNumberField(ExportMarkers.PARTITION, head.partition().getAsLong());
        bytes("prefix", head.prefix());
        json.writeNumberField("revision", head.revision());
        endLine();
    }

    void entry(Entry entry) throws IOException {
        List<Entry> values = entry.values();
        for (int i = 0; i < values.size(); i++) line(values.get(i), i + 1 < values.size());
    }

    private void line(Entry entry, boolean hasMore) throws IOException {
        json.writeStartObject();
        bytes("key", entry.key());
        bytes("value", entry.value().orElseThrow());
        if (entry.ttl() instanceof KeyTtl.Left left) json.writeNumberField("ttl_ms", left.millis());
        // The lease id is written as a string, because jq rounds numbers beyond 2^53.
        if (!entry.ttl().lease().isEmpty()) json.writeStringField("lease", entry.ttl().lease());
        if (hasMore) json.writeBooleanField(ExportMarkers.MORE_VALUES, true);
        endLine();
    }

    void end(long keys) throws IOException {
        json.writeStartObject();
        json.writeStringField("export", "end");
        json.writeNumberField("keys", keys);
        endLine();
    }

    private void bytes(String name, Bytes bytes) throws IOException {
        if (bytes.text().isEmpty()) {
            json.writeBinaryField(name + "_base64", bytes.toArray());
        } else {
            json.writeFieldName(name);
            json.writeUTF8String(bytes.toArray(), 0, bytes.size());
        }
    }

    private void endLine() throws IOException {
        json.writeEndObject();
        json.writeRaw('\n');
    }

    /** Flushes the output. Never call this after a failed write: bytes would be written twice. */
    void flush() throws IOException {
        json.flush();
    }
}
