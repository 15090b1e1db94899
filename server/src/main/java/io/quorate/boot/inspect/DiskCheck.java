package io.quorate.boot.inspect;

import io.quorate.api.inspect.Inspection;
import io.quorate.api.inspect.ObstacleKind;
import io.quorate.boot.storage.DataDirectory;
import io.quorate.boot.storage.RosterFile;
import io.quorate.replica.journal.Journal;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Asks the system whether a start could write to a data directory. A dry run does not try that. */
record DiskCheck(Path path, Inspection inspection) {

    /** About what RocksDB allocates when it opens one store, for a manifest and its options. */
    private static final long STORE_OPENING_BYTES = 320 << 10;

    /** How deep files lie below the directory {@code groups}: by group, and then by state. */
    private static final int DEPTH_MAX = 3;

    void run() {
        File existing = path.toAbsolutePath().toFile();
        while (!existing.exists()) existing = existing.getParentFile();
        if (!existing.isDirectory())
            inspection.obstacle(ObstacleKind.FOREIGN_FILES, "", existing + " is not a directory");
        Optional<File> unwritable = firstUnwritable(existing);
        if (unwritable.isPresent()) {
            String why = " cannot be written: the disk is read-only, or this user lacks the right";
            inspection.obstacle(ObstacleKind.NO_ACCESS, "", unwritable.get() + why);
        }
        if (existing.getTotalSpace() == 0) return;
        long free = existing.getUsableSpace();
        inspection.freeBytes(free);
        long needed =
                STORE_OPENING_BYTES * (1 + children(RosterFile.statesPath(path).toFile()).size());
        if (free + preallocatedBytes() < needed)
            inspection.obstacle(
                    ObstacleKind.FULL_DISK,
                    "",
                    "the disk has %s bytes free, and a start needs about %s"
                            .formatted(free, needed));
    }

    /** The size of the journal's spare files, which a start deletes before it opens a store. */
    private long preallocatedBytes() {
        return children(path.resolve(DataDirectory.JOURNAL).toFile()).stream()
                .filter(file -> Journal.isTemporary(file.getName()))
                .mapToLong(File::length)
                .sum();
    }

    /** Looks at what a start writes: the directories, the locks, and the journal's files. */
    private Optional<File> firstUnwritable(File existing) {
        if (!existing.canWrite()) return Optional.of(existing);
        return Stream.concat(
                        Stream.of("lock", DataDirectory.JOURNAL, DataDirectory.STORE)
                                .map(path::resolve),
                        Stream.of(RosterFile.statesPath(path)))
                .flatMap(part -> withContent(part.toFile(), DEPTH_MAX))
                .filter(file -> file.isDirectory() || isWrittenInPlace(file))
                .filter(file -> file.exists() && !file.canWrite())
                .findFirst();
    }

    private static boolean isWrittenInPlace(File file) {
        return file.getName().equalsIgnoreCase("lock")
                || file.getParentFile().getName().equals(DataDirectory.JOURNAL);
    }

    private static Stream<File> withContent(File file, int depth) {
        if (depth == 0) return Stream.of(file);
        return Stream.concat(
                Stream.of(file),
                children(file).stream().flatMap(eachFile -> withContent(eachFile, depth - 1)));
    }

    private static List<File> children(File directory) {
        File[] all = directory.listFiles();
        return all == null ? List.of() : List.of(all);
    }
}
