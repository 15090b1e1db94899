package io.quorate.cli.move;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.move.source.MoveException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

final class ImportCheckpointTest {

    @TempDir private Path directory;

    private ImportCheckpoint inEpoch(long epoch) {
        return new ImportCheckpoint(
                directory.resolve("state"), "task", new KeyspaceHistory(epoch, 2, "a"));
    }

    @Test
    void anImportDoesNotResumeInAnotherEpoch() throws IOException {
        inEpoch(1).save(7, new ImportStats());

        assertEquals(OptionalLong.of(7), inEpoch(1).restore(new ImportStats(), _ -> true));
        var refusal =
                assertThrows(
                        MoveException.class,
                        () -> inEpoch(2).restore(new ImportStats(), _ -> true));
        assertTrue(refusal.getMessage().contains("delete it to begin again"), refusal::getMessage);
    }

    @Test
    void anImportDoesNotResumeInAKeyspaceThatHasBegunAgain() throws IOException {
        inEpoch(1).save(7, new ImportStats());

        for (var other : List.of(new KeyspaceHistory(1, 3, "a"), new KeyspaceHistory(1, 2, "b"))) {
            var checkpoint = new ImportCheckpoint(inEpoch(1).file(), "task", other);
            assertThrows(
                    MoveException.class, () -> checkpoint.restore(new ImportStats(), _ -> true));
        }
    }

    @Test
    void aCheckpointOfAnEarlierReleaseStillResumes() throws IOException {
        inEpoch(1).save(7, new ImportStats());
        Path file = inEpoch(1).file();
        Files.writeString(file, Files.readString(file).replace("\"epoch\":1,\"group\":2,", ""));

        assertEquals(OptionalLong.of(7), inEpoch(2).restore(new ImportStats(), _ -> true));
    }
}
