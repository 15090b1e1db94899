package io.quorate.boot;

import io.quorate.core.Bytes;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalNewer;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.MemoryStates;
import io.quorate.replica.snapshot.SnapshotFile;
import io.quorate.replica.snapshot.StateShelf;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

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
        seal(out, encoded);
        for (int i = 0; i < manifest.files().size(); i++) {
            SnapshotFile next = manifest.files().get(i);
            int length = Math.toIntExact(next.bytes());
            if (length == 0) continue;
            out.write(shelf.read(manifest.id(), i, 0, length).orElseThrow().toArray());
        }
        return bytes.toByteArray();
    }

    /**
     * A backup of groups 1, 2 and so on.
     *
     * @param parts each as {@link #saved} writes it; no bytes for a group that has ended
     */
    static byte[] ofGroups(long name, byte[]... parts) throws IOException {
        ByteBuffer contents =
                ByteBuffer.allocate(16 + 4 * (parts.length - 1)).putLong(0).putLong(name);
        for (int group = 2; group <= parts.length; group++) contents.putInt(group);
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeBytes("QUORATES");
        out.writeInt(2);
        int headBytes = out.size();
        seal(out, contents.array());
        for (byte[] part : parts) {
            if (part.length == 0) seal(out, part);
            else out.write(part, headBytes, part.length - headBytes);
        }
        return bytes.toByteArray();
    }

    private static void seal(DataOutputStream out, byte[] content) throws IOException {
        out.writeInt(content.length);
        out.write(content);
        out.write(ContentHash.of(Bytes.wrap(content)).toArray());
    }

    /** Fills a node's disks as {@code kvd --restore-from} does. Returns the base of its log. */
    public static LogId restore(
            Bytes file, long clusterId, MemoryStates states, Disk journal, JournalLimits limits) {
        var content = new ByteArrayInputStream(file.toArray());
        try (SavedState saved = SavedState.read(Path.of("backup"), content);
                StateShelf shelf = StateShelf.open(states, states)) {
            LogId base = Restoration.restoreState(saved, saved.first(), clusterId, shelf).applied();
            Restoration.beginJournal(journal, limits, Map.of(GroupId.FIRST, base));
            return base;
        } catch (IOException | JournalDamaged | JournalNewer failed) {
            throw new AssertionError("the restore fails", failed);
        }
    }
}
