package io.quorate.boot;

import io.quorate.core.Bytes;
import io.quorate.core.engine.LogId;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalNewer;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.MemoryStates;
import io.quorate.replica.snapshot.SnapshotFile;
import io.quorate.replica.snapshot.StateShelf;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Writes backup files, and lets tests of other packages restore them to disks in memory. */
public final class BackupFiles {

    private BackupFiles() {}

    /** A snapshot as {@code kvctl snapshot save} writes it. */
    public static byte[] saved(StateShelf shelf, Manifest manifest) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        byte[] encoded = manifest.encode().toArray();
        out.write("QUORATES".getBytes(StandardCharsets.US_ASCII));
        out.writeInt(1);
        out.writeInt(encoded.length);
        out.write(encoded);
        out.write(manifest.id().toArray());
        for (int i = 0; i < manifest.files().size(); i++) {
            SnapshotFile next = manifest.files().get(i);
            int length = Math.toIntExact(next.bytes());
            if (length == 0) continue;
            out.write(shelf.read(manifest.id(), i, 0, length).orElseThrow().toArray());
        }
        return bytes.toByteArray();
    }

    /** Fills a node's disks as {@code kvd --restore-from} does. Returns the base of its log. */
    public static LogId restore(
            Bytes file, long clusterId, MemoryStates states, Disk journal, JournalLimits limits) {
        var content = new ByteArrayInputStream(file.toArray());
        try (SavedState saved = SavedState.read(Path.of("backup"), content)) {
            LogId base = Restoration.restoreState(saved, clusterId, states, states);
            Restoration.beginJournal(journal, limits, base);
            return base;
        } catch (IOException | JournalDamaged | JournalNewer failed) {
            throw new AssertionError("the restore fails", failed);
        }
    }
}
