package io.quorate.adapter.file;

import io.quorate.replica.journal.Disk;
import io.quorate.replica.storage.StateDisk;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A directory with one subdirectory for each copy of the state. Not thread-safe. */
public record FileStateDisk(Path path, Disk root) implements StateDisk {

    /** Opens a directory, and durably creates it if it is missing. */
    public static FileStateDisk open(Path directory) throws IOException {
        return new FileStateDisk(directory.toAbsolutePath().normalize(), FileDisk.open(directory));
    }

    @Override
    public Disk directory(String name) throws IOException {
        return FileDisk.open(path.resolve(name));
    }

    @Override
    public long freeBytes() throws IOException {
        return Files.getFileStore(path).getUsableSpace();
    }

    @Override
    public boolean hardLink(String directory, String file, String with, String name)
            throws IOException {
        Path shared = path.resolve(with).resolve(name);
        try {
            Files.createLink(shared, path.resolve(directory).resolve(file));
            return true;
        } catch (FileAlreadyExistsException taken) {
            throw taken;
        } catch (FileSystemException | UnsupportedOperationException cannot) {
            return false;
        }
    }

    @Override
    public void deleteDirectory(String name) throws IOException {
        deleteTree(path.resolve(name));
    }

    /** Deletes a directory with all that it holds, if it exists. */
    public static void deleteTree(Path directory) throws IOException {
        if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) return;
        try (Stream<Path> found = Files.walk(directory)) {
            for (Path one : found.sorted(Comparator.reverseOrder()).toList())
                Files.deleteIfExists(one);
        }
    }
}
