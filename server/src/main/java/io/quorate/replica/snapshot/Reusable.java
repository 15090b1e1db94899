package io.quorate.replica.snapshot;

import io.quorate.core.Bytes;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds files of an incoming snapshot that the live state already has. Two states of one group
 * share most files, but under other names. So every file whose size matches a missing one is read
 * and hashed.
 */
final class Reusable {

    /** The name of a file that is being read. A restart deletes it. */
    private static final String UNREAD = "unread";

    private final Disk coming;
    private final List<SnapshotFile> lacking = new ArrayList<>();

    /** Finds the files that a directory lacks. */
    Reusable(Disk coming, Manifest manifest) throws IOException {
        this.coming = coming;
        Set<String> there = new TreeSet<>(coming.list().stream().map(Disk.Name::name).toList());
        if (there.contains(UNREAD)) coming.delete(UNREAD);
        for (SnapshotFile file : manifest.files()) {
            if (file.bytes() > 0 && !there.contains(Incoming.name(file))) lacking.add(file);
        }
    }

    /** Searches the files of another directory that are never written to again. */
    void findIn(StateDisk disk, String live, String directory, Stores stores) throws IOException {
        for (Disk.Name found : disk.directory(live).list()) {
            if (lacking.isEmpty()) return;
            // The database may delete the file at any time, so it gets a hard link before
            // anything is checked.
            boolean isShared =
                    found.isFile()
                            && stores.isFinal(found.name())
                            && disk.share(live, found.name(), directory, UNREAD);
            if (isShared && !recognise(UNREAD)) coming.delete(UNREAD);
        }
    }

    /** Names a file by its hash if the snapshot needs it. */
    private boolean recognise(String name) throws IOException {
        Optional<SnapshotFile> wanted;
        try (DiskFile file = coming.open(name)) {
            long bytes = file.size();
            if (lacking.stream().noneMatch(lacked -> lacked.bytes() == bytes)) return false;
            Bytes hash = FileContent.hash(file);
            wanted = lacking.stream().filter(lacked -> lacked.hash().equals(hash)).findFirst();
            if (wanted.isEmpty()) return false;
            file.force();
        }
        coming.rename(name, Incoming.name(wanted.get()));
        lacking.removeIf(lacked -> lacked.hash().equals(wanted.get().hash()));
        return true;
    }
}
