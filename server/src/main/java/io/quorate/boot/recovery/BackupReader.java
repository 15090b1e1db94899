package io.quorate.boot.recovery;

import io.quorate.core.Bytes;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.MalformedManifest;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.wire.BackupFrame;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads a backup file or directory from {@code kvctl snapshot save}. It has a header, and one part
 * for each group, which is a manifest and the files that it lists. {@code
 * docs/internals/state-transfer.md} describes the format. It is read once, from beginning to end.
 */
final class BackupReader implements AutoCloseable {

    /** The file is missing, corrupt or not a snapshot. The message is one line for operators. */
    static class InvalidBackupException extends IOException {

        private static final long serialVersionUID = 1L;

        private InvalidBackupException(Path file, String why) {
            this("the snapshot " + file + " cannot be restored: " + why);
        }

        private InvalidBackupException(String message) {
            super(message);
        }
    }

    /** A group's files or rows are damaged, which may concern only its history. */
    static final class DamagedPartException extends InvalidBackupException {
        private static final long serialVersionUID = 1L;

        private DamagedPartException(String message) {
            super(message);
        }

        /** The same error, with the flag that restores a keyspace without its history. */
        DamagedPartException namingWayOut(String keyspace) {
            return new DamagedPartException(
                    getMessage()
                            + ". Restore another backup. If only old revisions are damaged,"
                            + " --restore-without-history "
                            + keyspace
                            + " at every member restores this one");
        }
    }

    private record Errors(Path file) implements BackupFrame.Errors {

        @Override
        public IOException corrupt(String why) {
            return new InvalidBackupException(file, why);
        }

        @Override
        public IOException notABackup() {
            return corrupt("it is no snapshot");
        }

        @Override
        public IOException unknownVersion(int version) {
            String why =
                    "it has version %s, and this kvd reads up to version %s"
                            .formatted(version, BackupFrame.VERSION_GROUPS);
            return corrupt(why);
        }

        @Override
        public IOException badLength(String what, int length) {
            return corrupt("its " + what + " has " + length + " bytes");
        }

        @Override
        public IOException extraBytes() {
            return corrupt("it has extra bytes at its end");
        }
    }

    private static final int CHUNK_BYTES = 1 << 20;

    private final Path file;
    private final InputStream in;
    private final BackupFrame.Reader frame;
    private final Manifest first;
    private final Bytes name;

    private BackupReader(Path file, InputStream in) throws IOException {
        this.file = file;
        this.in = in;
        this.frame = new BackupFrame.Reader(file, in, new Errors(file));
        this.first = decode(Bytes.wrap(frame.readManifest()));
        this.name = frame.name().map(Bytes::wrap).orElse(first.id());
    }

    /**
     * Opens a backup, and validates its header and first manifest. Throws {@code
     * InvalidBackupException} if it is corrupt or not a snapshot.
     */
    static BackupReader open(Path file) throws IOException {
        if (Files.isDirectory(file) && !BackupFrame.isDirectory(file))
            throw new InvalidBackupException(
                    file, "it is a directory without the file " + BackupFrame.MANIFESTS_FILE);
        try {
            return read(file, Files.newInputStream(BackupFrame.firstFile(file)));
        } catch (NoSuchFileException missing) {
            throw new InvalidBackupException(file, "the file does not exist");
        }
    }

    /** Like {@link #open}, for a file that is already open. */
    static BackupReader read(Path file, InputStream content) throws IOException {
        var in = new BufferedInputStream(content);
        try {
            return new BackupReader(file, in);
        } catch (IOException refused) {
            in.close();
            throw refused;
        }
    }

    private Manifest decode(Bytes encoded) throws InvalidBackupException {
        try {
            return Manifest.decode(encoded);
        } catch (MalformedManifest malformed) {
            throw new InvalidBackupException(file, malformed.getMessage());
        }
    }

    /** The backup's id, derived from its content. */
    Bytes name() {
        return name;
    }

    /** The manifest of group 1, whose files come first. */
    Manifest first() {
        return first;
    }

    /**
     * Checks that the backup has one section for each consensus group and quorum keyspace that
     * group 1 lists, in the same order.
     */
    void requireAllGroups(List<KeyspaceLocation> locations) throws InvalidBackupException {
        List<Integer> otherGroups = frame.otherGroups();
        for (KeyspaceLocation location : locations) {
            if (otherGroups.contains(location.group().value())) continue;
            String name = location.keyspace().name();
            throw new InvalidBackupException(
                    file, "it is no whole backup: it lacks the keyspace '" + name + "'");
        }
        if (!otherGroups.equals(
                locations.stream().map(location -> location.group().value()).toList())) {
            throw new InvalidBackupException(file, "its groups are not those of its directory");
        }
    }

    /** Checks that a backup directory has the files of these groups and rings. */
    void requireContent(List<KeyspaceLocation> own) throws IOException {
        frame.requireContent(own.stream().map(location -> location.group().value()).toList());
    }

    /** The next group's manifest; empty if that group was deleted during the backup. */
    Optional<Manifest> next() throws IOException {
        Bytes encoded = Bytes.wrap(frame.readManifest());
        return encoded.size() == 0 ? Optional.empty() : Optional.of(decode(encoded));
    }

    void requireEnd() throws IOException {
        frame.requireEnd();
    }

    /**
     * Installs the backup's current section as a group's live state, and checks each byte. If
     * anything is corrupt or missing, throws {@code InvalidBackupException} and keeps the old
     * state.
     */
    void installPart(StateDirectories directories, Manifest manifest) throws IOException {
        Bytes name = manifest.id();
        directories.begin(manifest);
        for (int i = 0; i < manifest.files().size(); i++) {
            SnapshotFile next = manifest.files().get(i);
            if (!copy(directories, name, i, next))
                throw new DamagedPartException(frame.damaged(next.name()).getMessage());
        }

        Optional<String> why = directories.finish(name);
        requireWritable(why);
        if (why.isPresent())
            throw new DamagedPartException(
                    new InvalidBackupException(file, why.get()).getMessage());
        directories.install(name);
        directories.retire();
    }

    /**
     * Like {@link #installPart} for a new state, but leaves the history out, which may be damaged.
     */
    void installPartWithoutHistory(StateDirectories directories, Manifest manifest)
            throws IOException {
        Optional<String> why = directories.fillWithoutHistory(manifest, this::copy);
        requireWritable(why);
        if (why.isPresent()) throw new InvalidBackupException(file, why.get());
    }

    /** A full disk must not be reported as damage of the backup. */
    private static void requireWritable(Optional<String> refusal) throws IOException {
        if (refusal.equals(Optional.of(StateDirectories.NOT_WRITABLE))) throw diskFull();
    }

    static IOException diskFull() {
        return new IOException("the disk has no room for it");
    }

    private void copy(SnapshotFile next, DiskFile to, boolean mustBeIntact) throws IOException {
        var hash = new ContentHash();
        for (long at = 0; at < next.bytes(); at += CHUNK_BYTES) {
            byte[] chunk = readChunk(next, at);
            hash.add(Bytes.wrap(chunk));
            to.write(at, ByteBuffer.wrap(chunk));
        }
        if (mustBeIntact && !hash.finish().equals(next.hash())) throw frame.damaged(next.name());
    }

    private byte[] readChunk(SnapshotFile of, long offset) throws IOException {
        byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, of.bytes() - offset)];
        frame.readContent(chunk, chunk.length);
        return chunk;
    }

    /** Reads past the backup's current section, which is for other nodes. */
    void skipPart(Manifest manifest) throws IOException {
        frame.skipContent(manifest.files().stream().mapToLong(SnapshotFile::bytes).sum());
    }

    private boolean copy(StateDirectories directories, Bytes name, int index, SnapshotFile next)
            throws IOException {
        for (long at = 0; at < next.bytes(); at += CHUNK_BYTES) {
            byte[] chunk = readChunk(next, at);
            if (directories.write(name, index, at, Bytes.wrap(chunk)) != at + chunk.length)
                return false;
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        try (in) {
            frame.close();
        }
    }
}
