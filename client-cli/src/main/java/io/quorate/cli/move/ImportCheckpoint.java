package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;

import io.quorate.cli.move.source.JsonFields;
import io.quorate.cli.move.source.JsonInput;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.cli.output.Json;
import io.quorate.client.Bytes;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The file that records an import's progress. The file may lag behind the import, but never counts
 * a key that has not been stored.
 *
 * @param task identifies the import by its source, target and options; another import cannot use
 *     the file
 * @param epoch the cluster's epoch, which rises at each disaster recovery. A recovery may lose
 *     imported keys, so a file from another epoch is rejected
 */
record ImportCheckpoint(Path file, String task, long epoch) {

    /** Loads the saved stats. Returns the source's saved revision; empty if the import is new. */
    OptionalLong restore(ImportStats stats, Predicate<Bytes> exists) throws IOException {
        if (Files.notExists(file)) return OptionalLong.empty();
        if (!Files.isRegularFile(file)) throw invalid("is not a regular file");
        try (JsonParser json = JsonInput.of(Files.newBufferedReader(file))) {
            if (json.nextToken() == null) return OptionalLong.empty();
            JsonFields saved = JsonFields.read(json);
            if (!saved.text("import").equals(task)) {
                throw invalid(
                        "is the checkpoint of an import with another source, target or options");
            }
            // The epoch counts restores and failovers. Checkpoints from before 0.4.0 lack it.
            if (saved.has("epoch") && saved.count("epoch") != epoch) {
                throw invalid(
                        "is from before a promotion or a sole survivor, which may have lost its"
                                + " keys: delete it to begin again");
            }
            // Check that the cluster still has a sample key that the earlier run stored. The
            // cluster may have been wiped and set up again with the same cluster id.
            Bytes witness = saved.base64(ImportStats.WITNESS);
            if (!witness.isEmpty() && !exists.test(witness)) {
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
            var json = new Json().object().field("import", task);
            stats.write(json.field("epoch", epoch).field("revision", revision));
            Files.writeString(draft, json.end().toString(), StandardOpenOption.DSYNC);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private MoveException invalid(String problem) {
        return new MoveException(Why.CANNOT_RESUME, file + " " + problem);
    }
}
