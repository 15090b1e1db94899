package io.quorate.adapter.file;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.journal.DiskFullException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A directory of the file system. Immutable, so several threads may use it. */
public final class FileDisk implements Disk {

    /**
     * The size of one write of zeros to a new file. Linux caches a file in units (folios) as large
     * as the writes that filled it, and a small append costs more in a large unit.
     */
    private static final int ZEROS_BYTES = 32 << 10;

    /** A new file is fsynced after this many zeros. More would delay the journal's fsyncs. */
    private static final int SYNC_BYTES = 1 << 20;

    private final Path directory;

    private FileDisk(Path directory) {
        this.directory = directory;
    }

    /** Opens a directory, and durably creates it if it is missing. */
    public static FileDisk open(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        if (!Files.isDirectory(absolute)) {
            Path existing = absolute;
            while (existing.getParent() != null && !Files.exists(existing))
                existing = existing.getParent();
            Files.createDirectories(absolute);
            Path made = absolute;
            while (!made.equals(existing)) {
                made = made.getParent();
                fsync(made);
            }
        }
        return new FileDisk(absolute);
    }

    @Override
    public List<Name> list() throws IOException {
        List<Name> names = new ArrayList<>();
        try (Stream<Path> paths = Files.list(directory)) {
            for (Path path : (Iterable<Path>) paths::iterator) {
                boolean isFile = Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS);
                names.add(new Name(path.getFileName().toString(), isFile));
            }
        }
        names.sort(Comparator.comparing(Name::name));
        return names;
    }

    @Override
    public DiskFile create(String name, long bytes) throws IOException {
        Path path = directory.resolve(name);
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < bytes) throw noSpace(path, bytes, free);
        var file = new ChannelFile(path, FileChannel.open(path, CREATE_NEW, READ, WRITE));
        try {
            ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(ZEROS_BYTES, bytes));
            for (long from = 0; from < bytes; from += SYNC_BYTES) {
                long to = Math.min(from + SYNC_BYTES, bytes);
                for (long at = from; at < to; at += ZEROS_BYTES) {
                    file.write(at, zeros.clear().limit((int) Math.min(ZEROS_BYTES, to - at)));
                }
                file.sync();
            }
        } catch (IOException e) {
            file.close();
            throw e;
        }
        return file;
    }

    static DiskFullException noSpace(Path file, long bytes, long free) {
        return new DiskFullException(
                "no space for " + bytes + " bytes in " + file + ", only " + free, null);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        Path path = directory.resolve(name);
        return new ChannelFile(
                path, FileChannel.open(path, READ, WRITE, LinkOption.NOFOLLOW_LINKS));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.delete(directory.resolve(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Path target = directory.resolve(to);
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(target.toString());
        }
        Files.move(directory.resolve(from), target, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void syncDirectory() throws IOException {
        fsync(directory);
    }

    /**
     * Makes a file's content durable, or the creation, renaming and deletion of a directory's
     * files.
     */
    public static void fsync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, READ)) {
            channel.force(true);
        }
    }

    @Override
    public long newIdentity() {
        return new SecureRandom().nextLong();
    }
}
