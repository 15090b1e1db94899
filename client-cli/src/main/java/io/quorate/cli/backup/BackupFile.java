package io.quorate.cli.backup;

import io.quorate.cli.backup.SavedSnapshot.CorruptException;
import io.quorate.cli.backup.SavedSnapshot.SavedFile;
import io.quorate.client.Groups;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The file of a backup; {@code docs/operators/snapshots.md} has the bytes. A head is followed by
 * one part for each group: a manifest, and the files that it lists. Version 1 has only the part of
 * group 1.
 */
final class BackupFile {

    private static final byte[] MAGIC = "QUORATES".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION_ONE_GROUP = 1;
    private static final int VERSION_GROUPS = 2;
    private static final int NAME_BYTES = 16;
    private static final int HASHED_BYTES_MAX = 8 << 20;
    private static final int BUFFER_BYTES = 1 << 20;

    private BackupFile() {}

    /**
     * Writes the head. Two backups with the same state of group 1 differ by a random name in it.
     */
    static void writeHead(OutputStream out, Collection<Integer> otherGroups) throws IOException {
        out.write(MAGIC);
        new DataOutputStream(out)
                .writeInt(otherGroups.isEmpty() ? VERSION_ONE_GROUP : VERSION_GROUPS);
        if (otherGroups.isEmpty()) return;
        byte[] name = new byte[NAME_BYTES];
        new SecureRandom().nextBytes(name);
        ByteBuffer contents =
                ByteBuffer.allocate(NAME_BYTES + Integer.BYTES * otherGroups.size()).put(name);
        otherGroups.forEach(contents::putInt);
        writeWithHash(out, contents.array());
    }

    /** Writes bytes, such as a manifest, between their length and their hash. */
    static void writeWithHash(OutputStream out, byte[] bytes) throws IOException {
        new DataOutputStream(out).writeInt(bytes.length);
        out.write(bytes);
        out.write(SavedSnapshot.sha256().digest(bytes));
    }

    /** Writes the part of a group whose keyspace was deleted while the backup was saved. */
    static void writeEnded(OutputStream out) throws IOException {
        writeWithHash(out, new byte[0]);
    }

    /**
     * Reads and checks the whole file.
     *
     * @return the snapshots by group
     * @throws CorruptException if it differs from what was saved
     */
    static SortedMap<Integer, SavedSnapshot> check(InputStream in) throws IOException {
        var from = new DataInputStream(in);
        var snapshots = new TreeMap<Integer, SavedSnapshot>();
        try {
            for (int group : groups(from)) {
                byte[] manifest = readWithHash(from, "manifest");
                if (manifest.length == 0 && group != Groups.FIRST) continue;
                SavedSnapshot snapshot = SavedSnapshot.of(manifest);
                for (SavedFile file : snapshot.files()) check(from, file);
                snapshots.put(group, snapshot);
            }
            if (from.read() >= 0) throw new CorruptException("it has extra data after its end");
            return snapshots;
        } catch (EOFException cut) {
            throw new CorruptException("it is cut short");
        }
    }

    private static List<Integer> groups(DataInputStream from) throws IOException {
        if (!Arrays.equals(from.readNBytes(MAGIC.length), MAGIC)) {
            throw new CorruptException("this is not a snapshot");
        }
        List<Integer> groups = new ArrayList<>(List.of(Groups.FIRST));
        int version = from.readInt();
        if (version == VERSION_ONE_GROUP) return groups;
        if (version != VERSION_GROUPS)
            throw new CorruptException("it has the unknown version " + version);
        ByteBuffer contents = ByteBuffer.wrap(readWithHash(from, "list of groups"));
        for (int at = NAME_BYTES; at + Integer.BYTES <= contents.limit(); at += Integer.BYTES) {
            groups.add(contents.getInt(at));
        }
        return groups;
    }

    private static byte[] readWithHash(DataInputStream from, String what) throws IOException {
        int length = from.readInt();
        if (length < 0 || length > HASHED_BYTES_MAX) {
            throw new CorruptException("its " + what + " cannot have " + length + " bytes");
        }
        byte[] bytes = from.readNBytes(length);
        byte[] hash = from.readNBytes(SavedSnapshot.HASH_BYTES);
        if (!Arrays.equals(SavedSnapshot.sha256().digest(bytes), hash)) {
            throw new CorruptException("its " + what + " is damaged");
        }
        return bytes;
    }

    private static void check(DataInputStream from, SavedFile file) throws IOException {
        MessageDigest digest = SavedSnapshot.sha256();
        byte[] buffer = new byte[(int) Math.min(file.bytes(), BUFFER_BYTES)];
        for (long left = file.bytes(); left > 0; ) {
            int read = from.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) throw new EOFException();
            digest.update(buffer, 0, read);
            left -= read;
        }
        if (!Arrays.equals(digest.digest(), file.hash())) {
            throw new CorruptException("its file " + file.name() + " is damaged");
        }
    }
}
