package io.quorate.adapter.file;

import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.storage.StateDisk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A directory of the file system that is only read. Writes, new files, renames and deletions are
 * kept in memory, and later reads see them. It suits the few writes of a start. Not thread-safe.
 */
public final class DryRunDisk implements Disk, StateDisk {

    /** One write. Zeros have no content, so that cutting a long torn tail takes no memory. */
    private record Write(long from, long to, Optional<byte[]> content) {}

    /** An entry of the directory: the real file, if there is one, and the writes on top of it. */
    private record Entry(Optional<Path> real, boolean isFile, List<Write> writes) {}

    private final Path directory;
    private long freeBytes;
    private final Map<String, Entry> entries = new TreeMap<>();
    private final Map<String, DryRunDisk> subdirectories = new TreeMap<>();

    private DryRunDisk(Path directory, long freeBytes) {
        this.directory = directory;
        this.freeBytes = freeBytes;
    }

    /**
     * Reads the names in a directory. A missing directory counts as empty.
     *
     * @param freeBytes the space for new files, to which deleted files add
     */
    public static DryRunDisk open(Path directory, long freeBytes) throws IOException {
        var disk = new DryRunDisk(directory.toAbsolutePath().normalize(), freeBytes);
        if (Files.notExists(directory)) return disk;
        try (var paths = Files.newDirectoryStream(disk.directory)) {
            for (Path path : paths) {
                boolean isFile = Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS);
                var entry = new Entry(Optional.of(path), isFile, new ArrayList<>());
                disk.entries.put(path.getFileName().toString(), entry);
            }
        }
        return disk;
    }

    @Override
    public List<Name> list() {
        return entries.entrySet().stream()
                .map(entry -> new Name(entry.getKey(), entry.getValue().isFile()))
                .toList();
    }

    @Override
    public DiskFile create(String name, long bytes) throws IOException {
        if (freeBytes < bytes) throw FileDisk.noSpace(directory.resolve(name), bytes, freeBytes);
        requireFree(name);
        freeBytes -= bytes;
        List<Write> zeros = new ArrayList<>(List.of(new Write(0, bytes, Optional.empty())));
        entries.put(name, new Entry(Optional.empty(), true, zeros));
        return open(name);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        Entry entry = find(name);
        if (entry.real().isEmpty()) return new OpenFile(Optional.empty(), entry.writes());
        Path path = entry.real().get();
        var channel = FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        return new OpenFile(Optional.of(new ChannelFile(path, channel)), entry.writes());
    }

    @Override
    public void delete(String name) throws IOException {
        Optional<Path> real = find(name).real();
        if (real.isPresent())
            freeBytes += Math.min(Files.size(real.get()), Long.MAX_VALUE - freeBytes);
        entries.remove(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        requireFree(to);
        entries.put(to, find(from));
        entries.remove(from);
    }

    private Entry find(String name) throws NoSuchFileException {
        if (entries.containsKey(name)) return entries.get(name);
        throw new NoSuchFileException(directory.resolve(name).toString());
    }

    private void requireFree(String name) throws FileAlreadyExistsException {
        if (entries.containsKey(name))
            throw new FileAlreadyExistsException(directory.resolve(name).toString());
    }

    @Override
    public void syncDirectory() {}

    @Override
    public long newIdentity() {
        return new SecureRandom().nextLong();
    }

    @Override
    public Disk root() {
        return this;
    }

    @Override
    public Disk directory(String name) throws IOException {
        if (!subdirectories.containsKey(name))
            subdirectories.put(name, open(directory.resolve(name), freeBytes));
        entries.putIfAbsent(name, new Entry(Optional.empty(), false, List.of()));
        return subdirectories.get(name);
    }

    @Override
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public boolean hardLink(String from, String file, String to, String name) {
        return false;
    }

    @Override
    public void deleteDirectory(String name) {
        entries.remove(name);
        subdirectories.put(name, new DryRunDisk(directory.resolve(name), freeBytes));
    }

    private record OpenFile(Optional<DiskFile> real, List<Write> writes) implements DiskFile {

        @Override
        public long size() throws IOException {
            long size = real.isPresent() ? real.get().size() : 0;
            for (Write write : writes) size = Math.max(size, write.to());
            return size;
        }

        @Override
        public void write(long offset, ByteBuffer from) {
            byte[] content = new byte[from.remaining()];
            from.get(content);
            boolean isZeros = Arrays.equals(content, new byte[content.length]);
            Optional<byte[]> kept = isZeros ? Optional.empty() : Optional.of(content);
            writes.add(new Write(offset, offset + content.length, kept));
        }

        @Override
        public int read(long offset, ByteBuffer into) throws IOException {
            int start = into.position();
            int length = Math.clamp(size() - offset, 0, into.remaining());
            int read = real.isPresent() ? real.get().read(offset, into) : 0;
            into.put(new byte[length - read]);
            for (Write write : writes) {
                long from = Math.max(offset, write.from());
                int bytes = Math.clamp(Math.min(offset + length, write.to()) - from, 0, length);
                if (bytes == 0) continue;
                int at = start + (int) (from - offset);
                if (write.content().isEmpty()) into.put(at, new byte[bytes]);
                else into.put(at, write.content().get(), (int) (from - write.from()), bytes);
            }
            return length;
        }

        @Override
        public void sync() {}

        @Override
        public void close() throws IOException {
            if (real.isPresent()) real.get().close();
        }
    }
}
