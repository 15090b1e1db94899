package io.quorate.adapter.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.replica.journal.DiskFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/** What a power cut must not undo. */
@Isolated
final class FsyncTest {

    private static final String FILE = "file";

    @TempDir Path parent;

    /** The names of new directories are in those above them. */
    @Test
    void newDirectoriesAreSyncedUpToTheExistingParent() throws Exception {
        Path first = parent.resolve("data");
        assertEquals(
                List.of(first, parent),
                FsyncRecorder.during(() -> FileDisk.open(first.resolve("journal"))));
        assertEquals(
                List.of(), FsyncRecorder.during(() -> FileDisk.open(first.resolve("journal"))));
    }

    @Test
    void aNewFileIsAllocatedOnTheDisk() throws Exception {
        FileDisk disk = FileDisk.open(parent);
        List<Path> forced = FsyncRecorder.during(() -> disk.create(FILE, 10).close());
        assertEquals(List.of(parent.resolve(FILE)), forced);
    }

    @Test
    void aLargeFileIsSyncedOnceForEachMebibyte() throws Exception {
        FileDisk disk = FileDisk.open(parent);
        int bytes = (2 << 20) + 40_000;
        List<Path> forced = FsyncRecorder.during(() -> disk.create(FILE, bytes).close());
        assertEquals(Collections.nCopies(3, parent.resolve(FILE)), forced);
        assertEquals(bytes, Files.size(parent.resolve(FILE)));
    }

    @Test
    void aFileAndADirectoryAreSyncedWhenTheJournalSaysSo() throws Exception {
        FileDisk disk = FileDisk.open(parent);
        disk.create(FILE, 10).close();
        try (DiskFile file = disk.open(FILE)) {
            file.write(0, ByteBuffer.allocate(10));
            assertEquals(List.of(parent.resolve(FILE)), FsyncRecorder.during(file::sync));
        }
        assertEquals(List.of(parent), FsyncRecorder.during(disk::syncDirectory));
        assertTrue(disk.list().stream().allMatch(name -> name.isFile()));
    }
}
