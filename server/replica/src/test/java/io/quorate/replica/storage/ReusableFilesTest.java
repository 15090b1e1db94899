package io.quorate.replica.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Finding the files of an incoming snapshot that the live state already has. */
final class ReusableFilesTest {

    /** Reading a large state through takes its time, and so a restart often falls into it. */
    @Test
    void aRestartWhileTheLiveStateIsHashedLosesNoReceivedData() throws Exception {
        var sending = new MemoryStates(1);
        var receiving = new MemoryStates(2);
        try (StateDirectories from = StateDirectories.open(sending, sending, StateKind.KEY_VALUE)) {
            var donor = new SourceState(from).puts("a", 200);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            try (StateDirectories to =
                    StateDirectories.open(receiving, receiving, StateKind.KEY_VALUE)) {
                donor.sendTo(manifest, to);
            }
            List<Long> held =
                    new ArrayList<>(manifest.files().stream().map(SnapshotFile::bytes).toList());
            int lacking = held.indexOf(Collections.max(held));
            held.set(lacking, 0L);
            String coming = StateNames.state(2);
            receiving
                    .directory(coming)
                    .delete(IncomingSnapshot.name(manifest.files().get(lacking)));
            leave(receiving, coming, "unread");
            leave(receiving, StateNames.state(1), "000004.sst");
            try (StateDirectories to =
                    StateDirectories.open(receiving, receiving, StateKind.KEY_VALUE)) {
                assertEquals(held, to.begin(manifest));
            }
        }
    }

    private static void leave(StateDisk disk, String directory, String file) throws IOException {
        try (DiskFile left = disk.directory(directory).create(file, 0)) {
            left.write(0, ByteBuffer.wrap(new byte[] {1, 2, 3}));
            left.sync();
        }
    }
}
