package io.quorate.boot.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.adapter.file.FsyncRecorder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The small files in a node's data directory. */
@Isolated
final class ChecksummedFileTest {

    @TempDir Path directory;

    /** Otherwise a power cut could leave an empty file under the name of the old one. */
    @Test
    void theFileIsSyncedBeforeTheRenameAndTheDirectoryAfterIt() throws Exception {
        Path path = directory.resolve("identity");
        ChecksummedFile.write(path, "old\n");
        List<Path> forced = FsyncRecorder.during(() -> ChecksummedFile.write(path, "new\n"));
        assertEquals(List.of(directory.resolve("identity.new"), directory), forced);
        assertEquals(Optional.of("new\n"), ChecksummedFile.read(path, IOException::new));
    }
}
