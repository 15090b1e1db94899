package io.quorate.boot.recovery;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;
import io.quorate.replica.storage.MemoryStates;
import io.quorate.replica.storage.StateDirectories;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Writes backup files, and lets tests of other packages restore them to disks in memory. */
public final class BackupFiles {

    private BackupFiles() {}

    /** A snapshot as {@code kvctl snapshot save} writes it. */
    public static byte[] backup(StateDirectories directories, Manifest manifest)
            throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        byte[] encoded = manifest.encode().toArray();
        out.write("QUORATES".getBytes(StandardCharsets.US_ASCII));
        out.writeInt(1);
        writeChecksummed(out, encoded);
        for (int i = 0; i < manifest.files().size(); i++) {
            SnapshotFile next = manifest.files().get(i);
            int length = Math.toIntExact(next.bytes());
            if (length == 0) continue;
            out.write(directories.read(manifest.id(), i, 0, length).orElseThrow().toArray());
        }
        return bytes.toByteArray();
    }

    /**
     * A backup of groups 1, 2 and so on.
     *
     * @param parts each as {@link #backup} writes it; no bytes for a group that has ended
     */
    static byte[] ofGroups(long name, byte[]... parts) throws IOException {
        SortedMap<GroupId, byte[]> byGroup = new TreeMap<>();
        for (byte[] part : parts) byGroup.put(new GroupId(byGroup.size() + 1), part);
        return ofGroups(name, byGroup);
    }

    /** The same for group 1 and any others. */
    public static byte[] ofGroups(long name, SortedMap<GroupId, byte[]> parts) throws IOException {
        ByteBuffer contents =
                ByteBuffer.allocate(16 + 4 * (parts.size() - 1)).putLong(0).putLong(name);
        parts.keySet().stream().skip(1).forEach(group -> contents.putInt(group.value()));
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeBytes("QUORATES");
        out.writeInt(2);
        int headBytes = out.size();
        writeChecksummed(out, contents.array());
        for (byte[] part : parts.values()) {
            if (part.length == 0) writeChecksummed(out, part);
            else out.write(part, headBytes, part.length - headBytes);
        }
        return bytes.toByteArray();
    }

    /** Writes a backup directory of groups 1, 2 and so on, with the content of only some. */
    static void writeDirectory(Path directory, List<byte[]> parts, int... present)
            throws IOException {
        Files.createDirectories(directory);
        byte[][] heads = new byte[parts.size()][];
        int headBytes = "QUORATES".length() + Integer.BYTES;
        for (int i = 0; i < heads.length; i++) {
            int manifestBytes = ByteBuffer.wrap(parts.get(i)).getInt(headBytes);
            heads[i] =
                    Arrays.copyOf(
                            parts.get(i),
                            headBytes + Integer.BYTES + manifestBytes + ContentHash.BYTES);
        }
        Files.write(directory.resolve("manifests"), ofGroups(1, heads));
        for (int group : present) {
            byte[] part = parts.get(group - 1);
            Files.write(
                    directory.resolve("group-" + group),
                    Arrays.copyOfRange(part, heads[group - 1].length, part.length));
        }
    }

    private static void writeChecksummed(DataOutputStream out, byte[] content) throws IOException {
        out.writeInt(content.length);
        out.write(content);
        out.write(ContentHash.of(Bytes.wrap(content)).toArray());
    }

    /**
     * What a node begins with.
     *
     * @param bases where the log of each group begins
     */
    public record Restored(Directory directory, SortedMap<GroupId, LogId> bases) {}

    /** Fills a node's disks as {@code kvd --restore-from} does. */
    public static Restored restore(
            Bytes file,
            NodeId node,
            Members founders,
            long clusterId,
            Function<GroupId, MemoryStates> states,
            Disk journal,
            JournalLimits limits) {
        var content = new ByteArrayInputStream(file.toArray());
        try (BackupReader backup = BackupReader.read(Path.of("backup"), content)) {
            var restorer =
                    new BackupRestorer(
                            node,
                            founders,
                            backup,
                            clusterId,
                            0,
                            Collections.emptySortedSet(),
                            (group, kind) ->
                                    StateDirectories.open(
                                            states.apply(group), states.apply(group), kind));
            Directory directory = restorer.restoreStates().directory();
            restorer.createJournal(journal, limits);
            return new Restored(directory, restorer.bases());
        } catch (IOException failed) {
            throw new AssertionError("the restore fails", failed);
        }
    }
}
