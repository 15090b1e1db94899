package io.quorate.boot.recovery;

import io.quorate.core.Bytes;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.store.BigEndian;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.MalformedManifest;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;
import io.quorate.replica.storage.StateDirectories;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads a backup file from {@code kvctl snapshot save}. It has a header, and one part for each
 * group, which is a manifest and the files that it lists. {@code docs/operators/snapshots.md}
 * describes the format. It is read once, from beginning to end.
 */
final class BackupReader implements AutoCloseable {

    /** The file is missing, corrupt or no snapshot. The message is one line for the operator. */
    static final class InvalidBackupException extends IOException {

        private static final long serialVersionUID = 1L;

        private InvalidBackupException(Path file, String why) {
            super("the snapshot " + file + " cannot be restored: " + why);
        }
    }

    private static final byte[] MAGIC = "QUORATES".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION_SINGLE_GROUP = 1;
    private static final int VERSION_MULTI_GROUP = 2;

    /** The list of groups begins with a random name. */
    private static final int NAME_BYTES = 16;

    /** More than the size of the largest manifest. */
    private static final int MANIFEST_BYTES_MAX = 8 << 20;

    private static final int CHUNK_BYTES = 1 << 20;

    private final Path file;
    private final DataInputStream in;
    private final List<Integer> otherGroups = new ArrayList<>();
    private final Manifest first;
    private final Bytes name;

    private BackupReader(Path file, DataInputStream in) throws IOException {
        this.file = file;
        this.in = in;
        Optional<Bytes> contents = readHeader();
        contents.ifPresent(this::listGroups);
        this.first = decode(readChecksummed("manifest"));
        this.name = contents.map(ContentHash::of).orElse(first.id());
    }

    /**
     * Opens a file, and checks everything before the state's own files.
     *
     * @throws InvalidBackupException if it is corrupt or no snapshot
     */
    static BackupReader open(Path file) throws IOException {
        try {
            return read(file, Files.newInputStream(file));
        } catch (NoSuchFileException missing) {
            throw new InvalidBackupException(file, "the file does not exist");
        }
    }

    /** Like {@link #open}, for a file that is already open. */
    static BackupReader read(Path file, InputStream content) throws IOException {
        var in = new DataInputStream(new BufferedInputStream(content));
        try {
            return new BackupReader(file, in);
        } catch (IOException refused) {
            in.close();
            throw refused;
        }
    }

    /** Returns the list of groups, if the version has one. */
    private Optional<Bytes> readHeader() throws IOException {
        if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
            throw new InvalidBackupException(file, "it is no snapshot");
        }
        int version = readInt();
        if (version == VERSION_SINGLE_GROUP) return Optional.empty();
        if (version == VERSION_MULTI_GROUP) return Optional.of(readChecksummed("list of groups"));
        throw new InvalidBackupException(
                file,
                "it has version "
                        + version
                        + ", and this kvd reads up to version "
                        + VERSION_MULTI_GROUP);
    }

    private void listGroups(Bytes contents) {
        for (int at = NAME_BYTES; at + Integer.BYTES <= contents.size(); at += Integer.BYTES) {
            otherGroups.add(BigEndian.getInt(contents.array(), contents.arrayOffset() + at));
        }
    }

    private int readInt() throws IOException {
        try {
            return in.readInt();
        } catch (EOFException cut) {
            throw new InvalidBackupException(file, "it is cut short");
        }
    }

    /** Reads bytes that stand between their length and their hash. */
    private Bytes readChecksummed(String what) throws IOException {
        int length = readInt();
        if (length < 0 || length > MANIFEST_BYTES_MAX) {
            throw new InvalidBackupException(file, "its " + what + " has " + length + " bytes");
        }
        Bytes content = Bytes.wrap(in.readNBytes(length));
        Bytes hash = Bytes.wrap(in.readNBytes(ContentHash.BYTES));
        if (!ContentHash.of(content).equals(hash)) {
            throw new InvalidBackupException(file, "its " + what + " is damaged");
        }
        return content;
    }

    private Manifest decode(Bytes encoded) throws InvalidBackupException {
        try {
            return Manifest.decode(encoded);
        } catch (MalformedManifest malformed) {
            throw new InvalidBackupException(file, malformed.getMessage());
        }
    }

    /** A name that differs for backups with different content. */
    Bytes name() {
        return name;
    }

    /** The manifest of group 1, whose files come first. */
    Manifest first() {
        return first;
    }

    /** Checks that a part follows for each group and ring that group 1 lists, in that order. */
    void requireAllGroups(List<KeyspaceLocation> locations) throws InvalidBackupException {
        for (KeyspaceLocation location : locations) {
            if (otherGroups.contains(location.group().value())) continue;
            throw new InvalidBackupException(
                    file,
                    "it is no whole backup: it lacks the keyspace '"
                            + location.keyspace().name()
                            + "'");
        }
        if (!otherGroups.equals(
                locations.stream().map(location -> location.group().value()).toList())) {
            throw new InvalidBackupException(file, "its groups are not those of its directory");
        }
    }

    /** The manifest of the next part; empty if that group ended while the backup was saved. */
    Optional<Manifest> next() throws IOException {
        Bytes encoded = readChecksummed("manifest");
        return encoded.size() == 0 ? Optional.empty() : Optional.of(decode(encoded));
    }

    void requireEnd() throws IOException {
        if (in.read() != -1)
            throw new InvalidBackupException(file, "it has extra bytes at its end");
    }

    /**
     * Makes the current part the live state of a group, and checks each byte.
     *
     * @throws InvalidBackupException if something is corrupt or missing; the live state is then as
     *     before
     */
    void installPart(StateDirectories directories, Manifest manifest) throws IOException {
        Bytes name = manifest.id();
        directories.begin(manifest);
        for (int i = 0; i < manifest.files().size(); i++) {
            SnapshotFile next = manifest.files().get(i);
            if (!copy(directories, name, i, next)) {
                throw new InvalidBackupException(file, "its file " + next.name() + " is damaged");
            }
        }

        Optional<String> why = directories.finish(name);
        if (why.isPresent()) throw new InvalidBackupException(file, why.get());
        directories.install(name);
        directories.retire();
    }

    private boolean copy(StateDirectories directories, Bytes name, int index, SnapshotFile next)
            throws IOException {
        for (long at = 0; at < next.bytes(); at += CHUNK_BYTES) {
            int length = (int) Math.min(CHUNK_BYTES, next.bytes() - at);
            byte[] chunk = in.readNBytes(length);
            if (chunk.length < length) throw new InvalidBackupException(file, "it is cut short");
            if (directories.write(name, index, at, Bytes.wrap(chunk)) != at + length) return false;
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
