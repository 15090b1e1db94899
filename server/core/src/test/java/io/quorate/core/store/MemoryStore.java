package io.quorate.core.store;

import io.quorate.core.Bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A store in memory, which can crash and stall: the twin of the one on the disk, for tests and the
 * simulator. Open views and what is durable share the rows until the next write.
 */
public final class MemoryStore implements Store {

    private Map<ColumnFamily, NavigableMap<Bytes, Bytes>> rows = empty();
    private Map<ColumnFamily, NavigableMap<Bytes, Bytes>> durable = empty();
    private boolean shared;

    /** The open views of the current rows. Other threads may close them. */
    private AtomicInteger views = new AtomicInteger();

    private boolean stalled;
    private boolean hasDamagedFile;
    private Optional<String> damage = Optional.empty();

    /** Only asked for when the disk is full. */
    private long freeBytes;

    private boolean closed;

    /** Few values are smaller, so that tests meet stubs wherever the cluster's version allows. */
    private int separateBytesMin = 2;

    private static Map<ColumnFamily, NavigableMap<Bytes, Bytes>> empty() {
        Map<ColumnFamily, NavigableMap<Bytes, Bytes>> families = new EnumMap<>(ColumnFamily.class);
        for (ColumnFamily family : ColumnFamily.values()) families.put(family, new TreeMap<>());
        return families;
    }

    /** Loses what was not flushed, as a crash does. */
    public void crash() {
        rows = durable;
        shared = true;
    }

    /** What is found if it is closed, in whatever way, and opened again. */
    public MemoryStore reopened() {
        var again = new MemoryStore();
        again.rows = durable;
        again.durable = durable;
        again.shared = true;
        return again;
    }

    /** Replaces all rows by those of another store. */
    public void copyFrom(MemoryStore other) {
        rows = other.rows;
        unshare();
    }

    /** Corrupts a row, in memory and in the durable copy. */
    public void corrupt(ColumnFamily family, Bytes key, Bytes value) {
        unshare();
        Map<ColumnFamily, NavigableMap<Bytes, Bytes>> kept = empty();
        durable.forEach((each, of) -> kept.get(each).putAll(of));
        durable = kept;
        rows.get(family).put(key, value);
        durable.get(family).put(key, value);
    }

    /** Sets the size from which values are stored apart from their keys. */
    public MemoryStore separatingFrom(int bytes) {
        separateBytesMin = bytes;
        return this;
    }

    @Override
    public boolean separates(int valueBytes) {
        return valueBytes >= separateBytesMin;
    }

    /** Refuses writes from here on, or takes them again. */
    public void stall(boolean stalls) {
        stalled = stalls;
    }

    @Override
    public Optional<Bytes> get(ColumnFamily family, Bytes key) {
        requireOpen();
        return Optional.ofNullable(rows.get(family).get(key));
    }

    @Override
    public Optional<Bytes> durable(ColumnFamily family, Bytes key) {
        requireOpen();
        return Optional.ofNullable(durable.get(family).get(key));
    }

    @Override
    public StoreBatch batch() {
        return new Batch();
    }

    @Override
    public boolean write(StoreBatch batch) {
        requireOpen();
        if (stalled || damage.isPresent()) return false;
        if (shared || views.get() > 0) unshare();
        for (Change change : ((Batch) batch).changes) {
            NavigableMap<Bytes, Bytes> family = rows.get(change.family);
            switch (change.mutation) {
                case Mutation.Put(Bytes value) -> family.put(change.key, value);
                case Mutation.Delete() -> family.remove(change.key);
                case Mutation.DeleteUpTo(Bytes end) -> family.subMap(change.key, end).clear();
            }
        }
        return true;
    }

    private void unshare() {
        Map<ColumnFamily, NavigableMap<Bytes, Bytes>> own = new EnumMap<>(ColumnFamily.class);
        rows.forEach((family, of) -> own.put(family, new TreeMap<>(of)));
        rows = own;
        shared = false;
        views = new AtomicInteger();
    }

    @Override
    public StoreView view() {
        requireOpen();
        views.incrementAndGet();
        return new View(rows);
    }

    @Override
    public boolean flush() {
        requireOpen();
        durable = rows;
        shared = true;
        return true;
    }

    @Override
    public Optional<String> damage() {
        return damage;
    }

    @Override
    public void markDamaged(String found) {
        damage = Optional.of(found);
    }

    /** Damages a file that only {@link #verify} reads. */
    public void damageUnreadFile() {
        hasDamagedFile = true;
    }

    public Optional<String> verify() {
        if (hasDamagedFile) markDamaged("a file has a wrong checksum");
        return damage;
    }

    /** Says how much of its disk is free from now on. */
    public void leaveFree(long bytes) {
        freeBytes = bytes;
    }

    @Override
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public long bytes() {
        requireOpen();
        return rows.values().stream()
                .flatMap(family -> family.entrySet().stream())
                .mapToLong(row -> row.getKey().size() + row.getValue().size())
                .sum();
    }

    @Override
    public void close() {
        closed = true;
    }

    private void requireOpen() {
        if (closed) throw new IllegalStateException("the store is closed");
    }

    private sealed interface Mutation {
        record Put(Bytes value) implements Mutation {}

        record Delete() implements Mutation {}

        record DeleteUpTo(Bytes end) implements Mutation {}
    }

    private record Change(ColumnFamily family, Bytes key, Mutation mutation) {}

    private static final class Batch implements StoreBatch {

        private final List<Change> changes = new ArrayList<>();

        @Override
        public void put(ColumnFamily family, Bytes key, Bytes first, Bytes second, Bytes third) {
            var value = ByteBuffer.allocate(first.size() + second.size() + third.size());
            first.writeTo(value);
            second.writeTo(value);
            third.writeTo(value);
            changes.add(new Change(family, copy(key), new Mutation.Put(Bytes.wrap(value.array()))));
        }

        @Override
        public void delete(ColumnFamily family, Bytes key) {
            changes.add(new Change(family, copy(key), new Mutation.Delete()));
        }

        @Override
        public void deleteRange(ColumnFamily family, Bytes from, Bytes to) {
            changes.add(new Change(family, copy(from), new Mutation.DeleteUpTo(copy(to))));
        }

        @Override
        public void clear() {
            changes.clear();
        }

        private static Bytes copy(Bytes bytes) {
            return Bytes.wrap(bytes.toArray());
        }
    }

    private final class View implements StoreView {

        private final Map<ColumnFamily, NavigableMap<Bytes, Bytes>> frozen;
        private final AtomicInteger open = views;
        private boolean viewClosed;

        View(Map<ColumnFamily, NavigableMap<Bytes, Bytes>> frozen) {
            this.frozen = frozen;
        }

        @Override
        public Optional<Bytes> get(ColumnFamily family, Bytes key) {
            requireOpen();
            requireViewOpen();
            return Optional.ofNullable(frozen.get(family).get(key));
        }

        @Override
        public StoreCursor cursor(ColumnFamily family, Bytes from, Bytes to) {
            requireOpen();
            requireViewOpen();
            boolean isEmpty = from.compareTo(to) >= 0;
            return new Cursor(
                    isEmpty ? new TreeMap<>() : frozen.get(family).subMap(from, true, to, false),
                    from);
        }

        private void requireViewOpen() {
            if (viewClosed) throw new IllegalStateException("the view is closed");
        }

        @Override
        public void close() {
            if (!viewClosed) open.decrementAndGet();
            viewClosed = true;
        }
    }

    private final class Cursor implements StoreCursor {

        private final NavigableMap<Bytes, Bytes> range;
        private Optional<Map.Entry<Bytes, Bytes>> at;
        private long skipped = SKIPS_PER_SEEK;

        Cursor(NavigableMap<Bytes, Bytes> range, Bytes from) {
            this.range = range;
            this.at = Optional.ofNullable(range.ceilingEntry(from));
        }

        @Override
        public boolean isValid() {
            return at.isPresent();
        }

        @Override
        public Bytes key() {
            return row().getKey();
        }

        @Override
        public Bytes value() {
            return row().getValue();
        }

        @Override
        public void next() {
            requireOpen();
            at = Optional.ofNullable(range.higherEntry(row().getKey()));
            skipped += SKIPS_PER_SEEK;
        }

        @Override
        public void seek(Bytes key) {
            requireOpen();
            at = Optional.ofNullable(range.ceilingEntry(key));
        }

        /**
         * Pretends that each step skipped many tombstones, so that tests exercise the cache of
         * empty ranges.
         */
        @Override
        public long skipped() {
            return skipped;
        }

        private Map.Entry<Bytes, Bytes> row() {
            return at.orElseThrow(() -> new IllegalStateException("the cursor stands on no row"));
        }

        @Override
        public void close() {
            at = Optional.empty();
        }
    }
}
