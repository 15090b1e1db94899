package io.quorate.replica.storage;

import io.quorate.core.Bytes;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A snapshot that is being received, in its own directory. Each file is named by its hash, so files
 * that arrived before a restart, or for another snapshot, can be reused. A name has the suffix
 * {@code .part} until the file is complete, checked and durable.
 */
final class IncomingSnapshot {

    private static final String PART = ".part";

    private final Disk directory;
    private final Manifest manifest;
    private final Bytes id;
    private final Map<String, DiskFile> parts = new TreeMap<>();

    /** The cached names of the files in the directory, so that it is listed only once. */
    private final Set<String> present = new TreeSet<>();

    /** Opens the directory, and deletes files that the snapshot does not need. */
    IncomingSnapshot(Disk directory, Manifest manifest) throws IOException {
        this.directory = directory;
        this.manifest = manifest;
        this.id = manifest.id();
        Map<String, Long> wanted = new TreeMap<>();
        for (SnapshotFile file : manifest.files()) wanted.put(name(file), file.bytes());
        List<Disk.Name> all = directory.list();
        all.stream().filter(Disk.Name::isFile).forEach(found -> present.add(found.name()));
        for (Disk.Name found : all) {
            if (!isWanted(found.name(), wanted)) delete(found.name());
        }
        for (SnapshotFile file : manifest.files()) {
            if (file.bytes() == 0) complete(file);
        }
    }

    private void delete(String name) throws IOException {
        directory.delete(name);
        present.remove(name);
    }

    private boolean isWanted(String found, Map<String, Long> wanted) throws IOException {
        if (!found.endsWith(PART)) return wanted.containsKey(found);
        Long bytes = wanted.get(found.substring(0, found.length() - PART.length()));
        boolean isWhole = present.contains(found.substring(0, found.length() - PART.length()));
        if (bytes == null || isWhole) return false;
        try (DiskFile part = directory.open(found)) {
            return part.size() < bytes;
        }
    }

    /** A received file's temporary name: its content hash. Used until all files have arrived. */
    static String name(SnapshotFile file) {
        return ContentHash.hex(file.hash());
    }

    /** Whether this is the temporary, hash-based name of a partly or fully received file. */
    private static boolean isHashName(String name) {
        return name.endsWith(PART) || name.length() == 2 * ContentHash.BYTES;
    }

    Bytes id() {
        return id;
    }

    Manifest manifest() {
        return manifest;
    }

    /** For each file, the bytes that have arrived. */
    List<Long> received() throws IOException {
        List<Long> received = new ArrayList<>();
        for (SnapshotFile file : manifest.files()) received.add(received(file));
        return received;
    }

    private long received(SnapshotFile file) throws IOException {
        if (present.contains(name(file))) return file.bytes();
        String part = name(file) + PART;
        return present.contains(part) ? part(file).size() : 0;
    }

    private DiskFile part(SnapshotFile file) throws IOException {
        String name = name(file) + PART;
        DiskFile open = parts.get(name);
        if (open != null) return open;
        boolean exists = present.contains(name);
        DiskFile part = exists ? directory.open(name) : directory.create(name, 0);
        present.add(name);
        parts.put(name, part);
        return part;
    }

    /**
     * Appends a chunk to a file. Ignores a chunk whose offset is not the file's current end.
     * Returns how many bytes of the file have been received. Returns 0 if the finished file was
     * corrupt and has been deleted.
     */
    long write(int index, long offset, Bytes content) throws IOException {
        SnapshotFile file = manifest.files().get(index);
        if (!parts.containsKey(name(file) + PART) && received(file) == file.bytes()) {
            return file.bytes();
        }
        DiskFile part = part(file);
        long size = part.size();
        if (offset != size || offset + content.size() > file.bytes()) return size;
        part.write(offset, ByteBuffer.wrap(content.array(), content.arrayOffset(), content.size()));
        long received = offset + content.size();
        return received < file.bytes() || complete(file) ? received : 0;
    }

    /** Renames a fully received file to its hash, or deletes it if the hash does not match. */
    private boolean complete(SnapshotFile file) throws IOException {
        if (present.contains(name(file))) return true;
        String name = name(file) + PART;
        try (DiskFile part = part(file)) {
            parts.remove(name);
            if (!FileContent.hash(part).equals(file.hash())) {
                delete(name);
                return false;
            }
            part.sync();
        }
        directory.rename(name, name(file));
        present.remove(name);
        present.add(name(file));
        return true;
    }

    boolean isComplete() {
        return manifest.files().stream().allMatch(file -> present.contains(name(file)));
    }

    /**
     * Durably links or copies the received files to the names that the database expects. The
     * originals, named by their hashes, stay until {@link #removeHashNames}: the database rewrites
     * some files when it opens, so a restart during verification must start from the originals.
     */
    void assemble(StateDisk disk, StoreFactory stores, String directoryName) throws IOException {
        for (SnapshotFile file : manifest.files()) {
            if (!stores.isImmutable(file.name())
                    || !disk.hardLink(directoryName, name(file), directoryName, file.name())) {
                FileContent.copy(directory, name(file), file.name());
            }
        }
        directory.syncDirectory();
    }

    /** Deletes the received files' temporary, hash-based names, once the snapshot is installed. */
    static void removeHashNames(Disk directory) throws IOException {
        for (Disk.Name found : directory.list()) {
            if (found.isFile() && isHashName(found.name())) directory.delete(found.name());
        }
        directory.syncDirectory();
    }

    void close() throws IOException {
        for (DiskFile part : parts.values()) part.close();
        parts.clear();
    }
}
