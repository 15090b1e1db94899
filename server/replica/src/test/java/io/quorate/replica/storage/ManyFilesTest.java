package io.quorate.replica.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.engine.LogId;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** Snapshots of stores with very many files. */
@Tag("slow")
final class ManyFilesTest {

    private final MemoryStates states = new MemoryStates(1);

    @Test
    void receivingListsTheDirectoryOnce() throws IOException {
        List<SnapshotFile> files =
                IntStream.range(0, 100)
                        .mapToObj(i ->
                                new SnapshotFile(
                                        i + ".sst", content(i).size(), ContentHash.of(content(i))))
                        .toList();
        var incoming =
                new IncomingSnapshot(
                        states.directory("coming"), new Manifest(new LogId(1, 1), 1, files));
        for (int i = 0; i < files.size(); i++) incoming.write(i, 0, content(i));
        assertTrue(incoming.isComplete());
        assertEquals(1, states.listings());
    }

    private static Bytes content(int file) {
        return Bytes.utf8("content " + file);
    }

    /** Its callers go on after that, but take any other exception for a broken process. */
    @Test
    void tooManyFilesFailLikeAnUnreadableOne() throws IOException {
        Disk copy = states.directory(StateNames.checkpoint(1));
        for (int i = 0; i <= Manifest.FILES_MAX; i++) copy.create(i + ".sst", 0).close();
        var checkpoints = new Checkpoints(states, states, StateKind.KEY_VALUE);
        var why = assertThrows(IOException.class, () -> checkpoints.take(new MemoryStore()));
        assertTrue(why.getMessage().endsWith("a snapshot at most 16384"), why::getMessage);
    }
}
