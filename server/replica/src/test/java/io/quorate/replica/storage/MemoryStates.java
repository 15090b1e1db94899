package io.quorate.replica.storage;

import io.quorate.core.Bytes;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.journal.DiskFullException;
import io.quorate.replica.journal.MemoryDisk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * States in memory: a fake of the directories and databases on a real disk, for tests and the
 * simulator. Each directory is a disk of its own, which can lose power, and they do so together. A
 * database's rows are in memory, and its files hold what a checkpoint put there.
 */
public final class MemoryStates implements StateDisk, StoreFactory {

    private static final Predicate<String> IS_OF_A_DATABASE =
            Arrays.stream(ColumnFamily.values()).map(ColumnFamily::name).toList()::contains;

    private static final Bytes AFTER_ALL = Bytes.wrap(filled(64));

    /**
     * Each time that a store is opened, it draws one of these sizes from which values are large.
     */
    private static final int[] SEPARATE_BYTES = {1, 9, 16, 200, Integer.MAX_VALUE};

    private final SplittableRandom layouts;
    private final SplittableRandom random;
    private final MemoryDisk root;
    private final Map<String, MemoryDisk> directories = new TreeMap<>();
    private final Map<String, MemoryDisk> deletions = new TreeMap<>();
    private final Map<String, MemoryStore> stores = new TreeMap<>();
    private long operations;
    private long listings;
    private long cutAt = Long.MAX_VALUE;
    private boolean isFull;

    public MemoryStates(long seed) {
        layouts = new SplittableRandom(~seed);
        random = new SplittableRandom(seed);
        root = new MemoryDisk(random.nextLong());
    }

    private static byte[] filled(int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) 0xFF);
        return bytes;
    }

    /** How many operations have changed something, or made it durable. */
    public long operations() {
        return operations;
    }

    long listings() {
        return listings;
    }

    /** Cuts the power right after the operation of this number, counted from the first. */
    public void cutPowerAt(long operation) {
        cutAt = operation;
    }

    /** Makes the disk full, or frees it again. */
    public void fill(boolean full) {
        isFull = full;
    }

    /** Simulates a power cut in all directories. */
    public void losePower(MemoryDisk.Surviving kept) {
        cutAt = Long.MAX_VALUE;
        root.losePower(kept);
        for (Map.Entry<String, MemoryDisk> deletion : deletions.entrySet()) {
            boolean isBack =
                    switch (kept) {
                        case NOTHING -> true;
                        case EVERYTHING -> false;
                        case SOME_SECTORS, TORN_LAST_WRITE -> random.nextBoolean();
                    };
            if (isBack) directories.putIfAbsent(deletion.getKey(), deletion.getValue());
        }
        deletions.clear();
        stores.keySet().removeIf(name -> !directories.containsKey(name));
        Map<String, Map<String, Bytes>> before = files();
        directories.values().forEach(disk -> disk.losePower(kept));
        Map<String, Map<String, Bytes>> after = files();
        // A database whose files have changed is read again from what is left of them.
        stores.keySet().removeIf(name -> !before.get(name).equals(after.get(name)));
        stores.values().forEach(MemoryStore::crash);
    }

    private Map<String, Map<String, Bytes>> files() {
        Map<String, Map<String, Bytes>> all = new TreeMap<>();
        for (Map.Entry<String, MemoryDisk> directory : directories.entrySet()) {
            Map<String, Bytes> files = new TreeMap<>();
            for (Disk.Name name : directory.getValue().list()) {
                try {
                    byte[] content = directory.getValue().rawBytes(name.name()).clone();
                    files.put(name.name(), Bytes.wrap(content));
                } catch (IOException impossible) {
                    throw new UncheckedIOException(impossible);
                }
            }
            all.put(directory.getKey(), files);
        }
        return all;
    }

    /** The bytes of a file, to be corrupted by a test. */
    public byte[] platter(String directory, String file) throws IOException {
        return directories.get(directory).rawBytes(file);
    }

    /** The names of the directories there are. */
    public List<String> directories() {
        return List.copyOf(directories.keySet());
    }

    /** The database in a directory, to be stalled by a test. */
    public MemoryStore store(String directory) {
        return stores.get(directory);
    }

    private void count() {
        if (++operations == cutAt) throw new MemoryDisk.PowerCut();
    }

    @Override
    public Disk root() {
        return new Counted(root, "");
    }

    @Override
    public Disk directory(String name) {
        if (!directories.containsKey(name)) {
            directories.put(name, new MemoryDisk(random.nextLong()));
            count();
        }
        return new Counted(directories.get(name), name);
    }

    @Override
    public long freeBytes() {
        return isFull ? 0 : Long.MAX_VALUE;
    }

    @Override
    public boolean hardLink(String directory, String file, String with, String name)
            throws IOException {
        if (isFull || !directories.get(directory).list().contains(new Disk.Name(file, true)))
            return false;
        byte[] content = directories.get(directory).rawBytes(file).clone();
        try (DiskFile shared = directories.get(with).create(name, 0)) {
            shared.write(0, ByteBuffer.wrap(content));
            shared.sync();
        }
        count();
        return true;
    }

    @Override
    public boolean isImmutable(String file) {
        return true;
    }

    @Override
    public void deleteDirectory(String name) {
        MemoryDisk gone = directories.remove(name);
        if (gone == null) return;
        deletions.put(name, gone);
        stores.remove(name);
        count();
    }

    @Override
    public Store open(String directory) throws IOException {
        MemoryStore there = stores.get(directory);
        MemoryStore open = there == null ? read(directory(directory)) : there.reopened();
        stores.put(directory, open);
        return open.separatingFrom(SEPARATE_BYTES[layouts.nextInt(SEPARATE_BYTES.length)]);
    }

    @Override
    public Store openReadOnly(String directory) throws IOException {
        return read(directory(directory));
    }

    private static MemoryStore read(Disk directory) throws IOException {
        var store = new MemoryStore();
        StoreBatch batch = store.batch();
        for (Disk.Name name : directory.list()) {
            if (!IS_OF_A_DATABASE.test(name.name())) continue;
            try (DiskFile file = directory.open(name.name())) {
                ByteBuffer rows = ByteBuffer.allocate((int) file.size());
                file.read(0, rows);
                rows.flip();
                ColumnFamily family = ColumnFamily.values()[rows.getInt()];
                while (rows.hasRemaining()) batch.put(family, bytes(rows), bytes(rows));
            }
        }
        store.write(batch);
        store.flush();
        return store;
    }

    private static Bytes bytes(ByteBuffer from) {
        int length = from.getInt();
        // The length in a torn file could exhaust the heap, and JUnit reports no failure then.
        if (length > from.remaining()) throw new BufferUnderflowException();
        byte[] bytes = new byte[length];
        from.get(bytes);
        return Bytes.wrap(bytes);
    }

    @Override
    public boolean checkpoint(Store store, String directory) throws IOException {
        if (isFull) return false;
        store.flush();
        Disk copy = directory(directory);
        try (StoreView view = store.view()) {
            for (ColumnFamily family : ColumnFamily.values()) {
                List<Bytes> parts = new ArrayList<>();
                try (StoreCursor rows = view.cursor(family, Bytes.EMPTY, AFTER_ALL)) {
                    for (; rows.isValid(); rows.next()) {
                        parts.add(rows.key());
                        parts.add(rows.value());
                    }
                }
                int length = parts.stream().mapToInt(part -> 4 + part.size()).sum();
                ByteBuffer rows = ByteBuffer.allocate(4 + length).putInt(family.ordinal());
                for (Bytes part : parts) part.writeTo(rows.putInt(part.size()));
                try (DiskFile file = copy.create(family.name(), 0)) {
                    file.write(0, rows.flip());
                }
            }
        }
        return true;
    }

    @Override
    public Optional<String> whyCorrupt(Store store) {
        return store instanceof MemoryStore memory ? memory.verify() : Optional.empty();
    }

    /** A disk whose operations are counted with those of all others here. */
    private final class Counted implements Disk {

        private final MemoryDisk disk;
        private final String name;
        private final boolean isRoot;

        Counted(MemoryDisk disk, String name) {
            this.disk = disk;
            this.name = name;
            this.isRoot = name.isEmpty();
        }

        @Override
        public List<Name> list() {
            listings++;
            List<Name> names = new ArrayList<>(disk.list());
            if (isRoot) directories.keySet().forEach(name -> names.add(new Name(name, false)));
            names.sort((a, b) -> a.name().compareTo(b.name()));
            return names;
        }

        @Override
        public DiskFile create(String name, long bytes) throws IOException {
            if (isFull) throw new DiskFullException("no room for " + name, null);
            DiskFile file = disk.create(name, bytes);
            count();
            return new CountedFile(file);
        }

        @Override
        public DiskFile open(String name) throws IOException {
            return new CountedFile(disk.open(name));
        }

        @Override
        public void delete(String file) throws IOException {
            disk.delete(file);
            if (IS_OF_A_DATABASE.test(file)) stores.remove(name);
            count();
        }

        @Override
        public void rename(String from, String to) throws IOException {
            disk.rename(from, to);
            count();
        }

        @Override
        public void syncDirectory() throws IOException {
            disk.syncDirectory();
            if (isRoot) deletions.clear();
            count();
        }

        @Override
        public long newIdentity() {
            return disk.newIdentity();
        }
    }

    private final class CountedFile implements DiskFile {

        private final DiskFile file;

        CountedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            if (isFull) throw new DiskFullException("no room", null);
            file.write(offset, from);
            count();
        }

        @Override
        public int read(long offset, ByteBuffer into) throws IOException {
            return file.read(offset, into);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
            count();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
