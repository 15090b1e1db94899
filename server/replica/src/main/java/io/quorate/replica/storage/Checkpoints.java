package io.quorate.replica.storage;

import io.quorate.core.Bytes;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The snapshots that this node has taken, each in its own reference-counted directory. Snapshots
 * with equal content have the same id. A restart deletes all of them; a member that still needs a
 * snapshot then gets a newer one.
 */
final class Checkpoints {

    private record Checkpoint(String directory, Manifest manifest, SnapshotContents contents) {}

    private final StateDisk disk;
    private final StoreFactory stores;
    private final StateKind kind;
    private final Map<Bytes, Checkpoint> taken = new TreeMap<>();
    private final Map<Bytes, Integer> references = new TreeMap<>();
    private long lastNumber;

    Checkpoints(StateDisk disk, StoreFactory stores, StateKind kind) {
        this.disk = disk;
        this.stores = stores;
        this.kind = kind;
    }

    /**
     * Takes a snapshot; empty if there is no space, or nothing was applied yet. The manifest is
     * read from the snapshot, not from the live store, so that it matches the snapshot's files.
     */
    Optional<Manifest> take(Store live) throws IOException {
        String name = StateNames.checkpoint(++lastNumber);
        try {
            return take(live, name);
        } catch (IOException unreadable) {
            disk.deleteDirectory(name);
            throw unreadable;
        } catch (StoreDamagedException damaged) {
            disk.deleteDirectory(name);
            throw new IOException(damaged.getMessage(), damaged);
        }
    }

    private Optional<Manifest> take(Store live, String name) throws IOException {
        if (!stores.checkpoint(live, name)) {
            disk.deleteDirectory(name);
            return Optional.empty();
        }
        List<SnapshotFile> files = files(disk.directory(name));
        StateKind.Summary state;
        try (Store copy = stores.openReadOnly(name)) {
            state = kind.summary(copy);
        }
        if (state.applied().index() == 0) {
            disk.deleteDirectory(name);
            return Optional.empty();
        }
        var manifest = new Manifest(state.applied(), state.revision(), files);
        Bytes id = manifest.id();
        if (taken.containsKey(id)) disk.deleteDirectory(name);
        else taken.put(id, new Checkpoint(name, manifest, state.contents()));
        references.merge(id, 1, Integer::sum);
        return Optional.of(manifest);
    }

    /**
     * Checks a snapshot as its receiver would, and returns what is wrong with it. The snapshot
     * shares the files of {@code live}, which is therefore told of their damage.
     */
    Optional<String> whyCorrupt(Manifest snapshot, Store live) throws IOException {
        try (Store copy = stores.openReadOnly(taken.get(snapshot.id()).directory())) {
            Optional<String> why =
                    stores.whyCorrupt(copy).or(() -> kind.whyCorrupt(copy, snapshot));
            copy.damage().ifPresent(live::markDamaged);
            return why;
        }
    }

    SnapshotContents contentsOf(Bytes snapshot) {
        return taken.get(snapshot).contents();
    }

    private static List<SnapshotFile> files(Disk directory) throws IOException {
        List<Disk.Name> names = directory.list().stream().filter(Disk.Name::isFile).toList();
        if (names.size() > Manifest.FILES_MAX) {
            String found = "the store has " + names.size() + " files";
            throw new IOException(found + ", and a snapshot at most " + Manifest.FILES_MAX);
        }
        List<SnapshotFile> files = new ArrayList<>();
        for (Disk.Name name : names) {
            try (DiskFile file = directory.open(name.name())) {
                files.add(new SnapshotFile(name.name(), file.size(), FileContent.hash(file)));
            }
        }
        return files;
    }

    /** Reads a part of a file; empty if it does not exist. */
    Optional<Bytes> read(Bytes snapshot, int file, long offset, int length) throws IOException {
        Checkpoint checkpoint = taken.get(snapshot);
        if (checkpoint == null || file < 0 || file >= checkpoint.manifest().files().size()) {
            return Optional.empty();
        }
        String name = checkpoint.manifest().files().get(file).name();
        ByteBuffer content = ByteBuffer.allocate(length);
        try (DiskFile from = disk.directory(checkpoint.directory()).open(name)) {
            if (from.read(offset, content) < length) return Optional.empty();
        }
        return Optional.of(Bytes.wrap(content.array()));
    }

    void release(Bytes snapshot) throws IOException {
        if (!taken.containsKey(snapshot) || references.merge(snapshot, -1, Integer::sum) > 0)
            return;
        references.remove(snapshot);
        disk.deleteDirectory(taken.remove(snapshot).directory());
    }
}
