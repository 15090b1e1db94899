package io.quorate.cli.move;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;

import io.quorate.cli.move.source.ExportMarkers;
import io.quorate.cli.move.source.JsonFields;
import io.quorate.cli.move.source.JsonInput;
import io.quorate.client.Bytes;
import io.quorate.client.Limits;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;

/**
 * The valid beginning of the file that an interrupted export left behind. What follows in the file
 * can be half a line if kvctl was killed, or zeros after a power cut.
 *
 * @param bytes the length of the valid beginning, which consists of the header line and the lines
 *     of all completely exported keys
 */
record PartialExport(ExportHeader head, long keys, Bytes lastKey, Bytes lastValue, long bytes) {

    /**
     * The size limit of a line: six times the largest value, since JSON may escape a byte as six
     * characters, plus room for the key.
     */
    private static final int LINE_BYTES_MAX = 7 * Limits.VALUE_BYTES_MAX;

    /** Reads the valid beginning of an export; empty if the stream has no export header. */
    static Optional<PartialExport> read(InputStream in) throws IOException {
        Optional<PartialExport> part = Optional.empty();
        long bytes = 0;
        var line = ByteBuffer.allocate(LINE_BYTES_MAX);
        try {
            while (true) {
                byte[] chunk = in.readNBytes(1 << 16);
                if (chunk.length == 0) return part;
                for (byte each : chunk) {
                    if (!line.put(each).hasRemaining()) return part;
                    if (each != '\n') continue;
                    bytes += line.position();
                    part = Optional.of(extended(part, line.flip(), bytes));
                    line.clear();
                }
            }
        } catch (JsonProcessingException | CharacterCodingException noLineOfAKey) {
            return part;
        }
    }

    /**
     * Parses the file's next line, and returns {@code before} with that line added. In a quorum
     * keyspace, a key can have several concurrent values, one per line. The result includes such a
     * key only once the key's last line has been read.
     */
    private static PartialExport extended(
            Optional<PartialExport> before, ByteBuffer line, long bytes) throws IOException {
        var text = new StringReader(UTF_8.newDecoder().decode(line).toString());
        try (JsonParser json = JsonInput.of(text)) {
            json.nextToken();
            JsonFields fields = JsonFields.read(json);
            if (json.nextToken() != null) throw fields.error("the line goes on");
            if (before.isEmpty())
                return new PartialExport(
                        ExportHeader.of(fields), 0, Bytes.EMPTY, Bytes.EMPTY, bytes);
            PartialExport part = before.get();
            if (fields.isTrue(ExportMarkers.MORE_VALUES)) return part;
            return new PartialExport(
                    part.head, part.keys + 1, fields.bytes("key"), fields.bytes("value"), bytes);
        }
    }
}
