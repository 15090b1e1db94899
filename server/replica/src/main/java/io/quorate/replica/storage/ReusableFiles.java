package io.quorate.replica.storage;

import io.quorate.core.Bytes;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds files of an incoming snapshot that the live state already has. Two replicas of a group may
 * have many identical files under different names. So every local file whose size matches a missing
 * one is read and hashed.
 */
final class ReusableFiles {

    /**
     * The temporary name of a file while it is hashed to see whether the incoming snapshot can
     * reuse it. A leftover file with this name is deleted.
     */
    private static final String UNREAD = "unread";

    private final Disk incoming;
    private final List<SnapshotFile> missing = new ArrayList<>();

    /** Lists the snapshot's files that the {@code incoming} directory does not have yet. */
    ReusableFiles(Disk incoming, Manifest manifest) throws IOException {
        this.incoming = incoming;
        Set<String> present = new TreeSet<>(incoming.list().stream().map(Disk.Name::name).toList());
        if (present.contains(UNREAD)) incoming.delete(UNREAD);
        for (SnapshotFile file : manifest.files()) {
            if (file.bytes() > 0 && !present.contains(IncomingSnapshot.name(file)))
                missing.add(file);
        }
    }

    /**
     * Finds files of the incoming snapshot that need no transfer, because the live store has the
     * same immutable file. Hard-links each such file into the snapshot's directory.
     */
    void findIn(StateDisk disk, String live, String directory, StoreFactory stores)
            throws IOException {
        for (Disk.Name found : disk.directory(live).list()) {
            if (missing.isEmpty()) return;
            // Hard-link the file before checking it, because the database may delete it at any
            // time.
            boolean isLinked =
                    found.isFile()
                            && stores.isImmutable(found.name())
                            && disk.hardLink(live, found.name(), directory, UNREAD);
            if (isLinked && !recognise()) incoming.delete(UNREAD);
        }
    }

    /**
     * Checks whether the local file being examined is one that the incoming snapshot still needs.
     * If so, renames it to its hash and returns true.
     */
    private boolean recognise() throws IOException {
        Optional<SnapshotFile> wanted;
        try (DiskFile file = incoming.open(UNREAD)) {
            long bytes = file.size();
            if (missing.stream().noneMatch(candidate -> candidate.bytes() == bytes)) return false;
            Bytes hash = FileContent.hash(file);
            wanted =
                    missing.stream().filter(candidate -> candidate.hash().equals(hash)).findFirst();
            if (wanted.isEmpty()) return false;
            file.sync();
        }
        incoming.rename(UNREAD, IncomingSnapshot.name(wanted.get()));
        missing.removeIf(candidate -> candidate.hash().equals(wanted.get().hash()));
        return true;
    }
}
