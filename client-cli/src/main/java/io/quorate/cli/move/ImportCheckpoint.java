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
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The file that records an import's progress. The file can lag behind the import, but never counts
 * a key that has not been stored.
 *
 * @param task identifies the import by its source, target and options; another import cannot use
 *     the file
 * @param history identifies the target keyspace's timeline. A restore or disaster recovery starts a
 *     new timeline, which might lack keys that were already imported. So a file from another
 *     timeline is rejected
 */
record ImportCheckpoint(Path file, String task, KeyspaceHistory history) {

    /**
     * Loads the checkpoint's counts into {@code stats}, and returns the source revision that the
     * import was reading. Returns empty if no checkpoint has been saved yet.
     *
     * @param exists tests whether a key exists in the target keyspace
     */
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
            if (!isOfThisHistory(saved)) {
                throw invalid(
                        "is from another history of the keyspace, as before a promotion or a"
                                + " recovery that may have lost its keys:"
                                + " delete it to begin again");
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

    /**
     * Whether the target keyspace has had no restore, failover or wipe since the checkpoint was
     * saved.
     *
     * <p>Old checkpoints allow less checking. A checkpoint from release 0.4.0 records only the
     * cluster's epoch, a number that rises at each restore or failover. A checkpoint from an even
     * older release records nothing to compare, and is always accepted.
     */
    private boolean isOfThisHistory(JsonFields saved) throws JsonProcessingException {
        Optional<KeyspaceHistory> earlier = KeyspaceHistory.read(saved);
        if (earlier.isPresent()) return history.continues(earlier.get());
        return !saved.has(KeyspaceHistory.EPOCH)
                || saved.count(KeyspaceHistory.EPOCH) == history.epoch();
    }

    void save(long revision, ImportStats stats) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        Path draft = Files.createTempFile(directory, file.getFileName() + ".", ".part");
        try {
            var json = new Json().object().field("import", task);
            json.field(KeyspaceHistory.EPOCH, history.epoch())
                    .field(KeyspaceHistory.GROUP, history.group())
                    .field(KeyspaceHistory.ID, history.id());
            stats.write(json.field("revision", revision));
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
