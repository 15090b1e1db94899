package io.quorate.boot;

import io.quorate.core.Bytes;
import io.quorate.core.directory.Home;
import io.quorate.core.store.BigEndian;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.MalformedManifest;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;
import io.quorate.replica.snapshot.StateShelf;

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
 * Reads a backup file from {@code kvctl snapshot save}. It has a header, and one part for each group, which is a
 * manifest and the files that it lists. {@code docs/snapshots.md} describes the format. It is read once,
 * from beginning to end.
 */
final class SavedState implements AutoCloseable {

    /** The file is missing, corrupt or no snapshot. The message is one line for the operator. */
    static final class NotSound extends IOException {

        private static final long serialVersionUID = 1L;

        private NotSound(Path file, String why) {
            super("the snapshot " + file + " cannot be restored: " + why);
        }
    }

    private static final byte[] MAGIC = "QUORATES".getBytes(StandardCharsets.US_ASCII);
    private static final int OF_ONE_GROUP = 1;
    private static final int OF_GROUPS = 2;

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

    private SavedState(Path file, DataInputStream in) throws IOException {
        this.file = file;
        this.in = in;
        Optional<Bytes> contents = head();
        contents.ifPresent(this::listGroups);
        this.first = decode(sealed("manifest"));
        this.name = contents.map(ContentHash::of).orElse(first.id());
    }

    /**
     * Opens a file, and checks everything before the state's own files.
     *
     * @throws NotSound if it is corrupt or no snapshot
     */
    static SavedState open(Path file) throws IOException {
        try {
            return read(file, Files.newInputStream(file));
        } catch (NoSuchFileException missing) {
            throw new NotSound(file, "the file does not exist");
        }
    }

    /** Like {@link #open}, for a file that is already open. */
    static SavedState read(Path file, InputStream content) throws IOException {
        var in = new DataInputStream(new BufferedInputStream(content));
        try {
            return new SavedState(file, in);
        } catch (IOException refused) {
            in.close();
            throw refused;
        }
    }

    /** Returns the list of groups, if the version has one. */
    private Optional<Bytes> head() throws IOException {
        if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
            throw new NotSound(file, "it is no snapshot");
        }
        int version = number();
        if (version == OF_ONE_GROUP) return Optional.empty();
        if (version == OF_GROUPS) return Optional.of(sealed("list of groups"));
        throw new NotSound(
                file,
                "it has version " + version + ", and this kvd reads up to version " + OF_GROUPS);
    }

    private void listGroups(Bytes contents) {
        for (int at = NAME_BYTES; at + Integer.BYTES <= contents.size(); at += Integer.BYTES) {
            otherGroups.add(BigEndian.getInt(contents.array(), contents.arrayOffset() + at));
        }
    }

    private int number() throws IOException {
        try {
            return in.readInt();
        } catch (EOFException cut) {
            throw new NotSound(file, "it is cut short");
        }
    }

    /** Reads bytes that stand between their length and their hash. */
    private Bytes sealed(String what) throws IOException {
        int length = number();
        if (length < 0 || length > MANIFEST_BYTES_MAX) {
            throw new NotSound(file, "its " + what + " has " + length + " bytes");
        }
        Bytes content = Bytes.wrap(in.readNBytes(length));
        Bytes hash = Bytes.wrap(in.readNBytes(ContentHash.BYTES));
        if (!ContentHash.of(content).equals(hash)) {
            throw new NotSound(file, "its " + what + " is damaged");
        }
        return content;
    }

    private Manifest decode(Bytes encoded) throws NotSound {
        try {
            return Manifest.decode(encoded);
        } catch (MalformedManifest malformed) {
            throw new NotSound(file, malformed.getMessage());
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
    void requireAll(List<Home> homes) throws NotSound {
        for (Home home : homes) {
            if (otherGroups.contains(home.group().value())) continue;
            throw new NotSound(
                    file,
                    "it is no whole backup: it lacks the keyspace '"
                            + home.keyspace().name()
                            + "'");
        }
        if (!otherGroups.equals(homes.stream().map(home -> home.group().value()).toList())) {
            throw new NotSound(file, "its groups are not those of its directory");
        }
    }

    /** The manifest of the next part; empty if that group ended while the backup was saved. */
    Optional<Manifest> next() throws IOException {
        Bytes encoded = sealed("manifest");
        return encoded.size() == 0 ? Optional.empty() : Optional.of(decode(encoded));
    }

    void requireEnd() throws IOException {
        if (in.read() != -1) throw new NotSound(file, "it has extra bytes at its end");
    }

    /**
     * Makes the current part the live state of a group, and checks each byte.
     *
     * @throws NotSound if something is corrupt or missing; the live state is then as before
     */
    void putOn(StateShelf shelf, Manifest manifest) throws IOException {
        Bytes name = manifest.id();
        shelf.begin(manifest);
        for (int i = 0; i < manifest.files().size(); i++) {
            SnapshotFile next = manifest.files().get(i);
            if (!copy(shelf, name, i, next)) {
                throw new NotSound(file, "its file " + next.name() + " is damaged");
            }
        }

        Optional<String> why = shelf.finish(name);
        if (why.isPresent()) throw new NotSound(file, why.get());
        shelf.install(name);
        shelf.retire();
    }

    private boolean copy(StateShelf shelf, Bytes name, int index, SnapshotFile next)
            throws IOException {
        for (long at = 0; at < next.bytes(); at += CHUNK_BYTES) {
            int length = (int) Math.min(CHUNK_BYTES, next.bytes() - at);
            byte[] chunk = in.readNBytes(length);
            if (chunk.length < length) throw new NotSound(file, "it is cut short");
            if (shelf.write(name, index, at, Bytes.wrap(chunk)) != at + length) return false;
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
