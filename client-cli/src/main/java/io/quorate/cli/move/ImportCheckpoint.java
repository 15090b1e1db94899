package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;

import io.quorate.cli.move.source.JsonFields;
import io.quorate.cli.move.source.JsonInput;
import io.quorate.cli.move.source.MoveException;
import io.quorate.client.Bytes;
import io.quorate.client.Kv;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;

/**
 * The file that records an import's progress. It may lag behind the cluster, but is never ahead.
 *
 * @param task names the source, the target and the options; another task cannot use the file
 */
record ImportCheckpoint(Path file, String task) {

    /** Restores the stats, and returns the source's revision. Empty if the import is new. */
    OptionalLong restore(ImportStats stats, Kv target) throws IOException {
        if (Files.notExists(file)) return OptionalLong.empty();
        if (!Files.isRegularFile(file)) throw invalid("is not a regular file");
        try (JsonParser json = JsonInput.of(Files.newBufferedReader(file))) {
            if (json.nextToken() == null) return OptionalLong.empty();
            JsonFields saved = JsonFields.read(json);
            if (!saved.text("import").equals(task)) {
                throw invalid(
                        "is the checkpoint of an import with another source, target or options");
            }
            // Check that a key stored earlier still exists: a wiped cluster may have the same id.
            Bytes witness = saved.base64(ImportStats.WITNESS);
            if (!witness.isEmpty() && target.siblings(witness).values().isEmpty()) {
                throw invalid(
                        "counts keys that the cluster no longer has: delete it to begin again");
            }
            stats.restore(saved);
            return OptionalLong.of(saved.count("revision"));
        } catch (JsonProcessingException | CharacterCodingException other) {
            throw invalid("is not a checkpoint");
        }
    }

    void save(long revision, ImportStats stats) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        Path draft = Files.createTempFile(directory, file.getFileName() + ".", ".part");
        try {
            try (OutputStream out = Files.newOutputStream(draft, StandardOpenOption.DSYNC);
                    JsonGenerator json = new JsonFactory().createGenerator(out)) {
                json.writeStartObject();
                json.writeStringField("import", task);
                json.writeNumberField("revision", revision);
                stats.write(json);
                json.writeEndObject();
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private MoveException invalid(String problem) {
        return new MoveException(MoveException.Why.CANNOT_RESUME, file + " " + problem);
    }
}
