package io.quorate.adapter.rocks;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Limits;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.core.store.StoreView;

import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A store on RocksDB, with RocksDB's own write-ahead log turned off. A crash loses the unflushed
 * writes, up to the same point in all column families; they are replayed from the journal.
 *
 * <p>Threads may share it as {@link Store} says. Writes never block. A disk error in a read, a
 * write or a flush is an {@link InvariantViolation}, except for a full disk or a wrong checksum,
 * which only make the store refuse writes.
 */
public final class RocksStore implements Store {

    /**
     * Only every Nth point read adds its block to the block cache, because evicting a block costs
     * as much as reading one. Little is lost: hot keys have their own cache above this store,
     * uniformly random reads rarely reuse a block, and sequential reads still find most blocks
     * cached.
     */
    private static final int GETS_PER_CACHE_FILL = 8;

    private static final long LOCK_POLL_NANOS = 10_000_000;

    /** The name of the thread that creates the family VALUES. */
    static final String VALUES_THREAD = "values";

    private static final Pattern MISSING_FILE =
            Pattern.compile("read(ing)?: .*: No such file or directory");

    private final RocksDB db;
    private final RocksTuning tuning;

    /** The families, by {@link ColumnFamily#ordinal}. VALUES, the last one, may be added later. */
    private final List<ColumnFamilyHandle> handles = new CopyOnWriteArrayList<>();

    private final int[] familyIds = new int[ColumnFamily.values().length];

    /**
     * Keeps a family from being added during work that flushes. Such a flush would leave out the
     * new family, and could make stubs durable without their values.
     */
    private final ReadWriteLock familyLock = new ReentrantReadWriteLock();

    private final AtomicBoolean isAddingValues = new AtomicBoolean();
    private final StoreListener listener;
    private final ManualCompactor compactor;
    private final WriteOptions writeOptions =
            new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
    private final ReadOptions readOptions = new ReadOptions();
    private final ReadOptions noCacheOptions = new ReadOptions().setFillCache(false);
    private final ReadOptions durableOptions =
            new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER).setFillCache(false);
    private final FlushOptions flushOptions =
            new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
    private final CloseGuard guard = new CloseGuard();
    private final WriteThrottle throttle = new WriteThrottle(this::delayedRate, System::nanoTime);
    private final AtomicInteger gets = new AtomicInteger();
    private final Set<RocksView> views = ConcurrentHashMap.newKeySet();
    private final AtomicReference<String> damage = new AtomicReference<>();

    /** Takes an open database and the handles of its families, by {@link ColumnFamily#ordinal}. */
    RocksStore(
            RocksDB db,
            RocksTuning tuning,
            List<ColumnFamilyHandle> families,
            StoreListener listener) {
        this.db = db;
        this.tuning = tuning;
        this.listener = listener;
        this.compactor = new ManualCompactor(db);
        families.forEach(this::add);
    }

    private void add(ColumnFamilyHandle next) {
        familyIds[handles.size()] = next.getID();
        compactor.add(ColumnFamily.values()[handles.size()], next);
        handles.add(next);
    }

    boolean has(ColumnFamily family) {
        return family.ordinal() < handles.size();
    }

    @Override
    public boolean separates(int valueBytes) {
        if (valueBytes < Limits.LARGE_VALUE_BYTES_MIN) return false;
        if (has(ColumnFamily.VALUES)) return true;
        if (isAddingValues.compareAndSet(false, true))
            Thread.ofPlatform().name(VALUES_THREAD).daemon().start(this::addValues);
        return false;
    }

    /** Creates the family VALUES, and waits for the disk. If that fails, a later value retries. */
    void addValues() {
        // Poll for the lock. A queued writer would hold up flushes until a long compaction ends.
        while (!familyLock.writeLock().tryLock()) LockSupport.parkNanos(LOCK_POLL_NANOS);
        try {
            if (!has(ColumnFamily.VALUES) && !isStoppedForSpace()) attempt(this::createValues);
        } finally {
            familyLock.writeLock().unlock();
            isAddingValues.set(false);
        }
    }

    private void createValues() throws RocksDBException {
        byte[] name = RocksOpener.name(ColumnFamily.VALUES);
        var family = new ColumnFamilyDescriptor(name, tuning.family(ColumnFamily.VALUES));
        add(db.createColumnFamily(family));
    }

    private void withFixedFamilies(Attempt flushing) throws RocksDBException {
        familyLock.readLock().lock();
        try {
            flushing.run();
        } finally {
            familyLock.readLock().unlock();
        }
    }

    private void flushAll(FlushOptions options) throws RocksDBException {
        withFixedFamilies(() -> db.flush(options, handles));
    }

    @Override
    public Optional<Bytes> get(ColumnFamily family, Bytes key) {
        boolean fills = gets.getAndIncrement() % GETS_PER_CACHE_FILL == 0;
        return get(family, key, fills ? readOptions : noCacheOptions);
    }

    @Override
    public Optional<Bytes> durable(ColumnFamily family, Bytes key) {
        return get(family, key, durableOptions);
    }

    Optional<Bytes> get(ColumnFamily family, Bytes key, ReadOptions options) {
        if (!has(family)) return Optional.empty();
        guard.acquire();
        try {
            byte[] value =
                    db.get(handle(family), options, key.array(), key.arrayOffset(), key.size());
            return value == null ? Optional.empty() : Optional.of(Bytes.wrap(value));
        } catch (RocksDBException failure) {
            // Without checksums, damage can cause any error. The caller repeats the read with them.
            if (!options.verifyChecksums()) return Optional.empty();
            throw failed("a read", failure);
        } finally {
            guard.release();
        }
    }

    @Override
    public StoreBatch batch() {
        return new RocksBatch(familyIds, tuning.budget().spareBuffer());
    }

    @Override
    public boolean write(StoreBatch batch) {
        if (isThrottled()) return false;
        var rows = (RocksBatch) batch;
        guard.acquire();
        try {
            long begun = System.nanoTime();
            if (rows.hasLargeValues()) writeDirect(rows);
            else writeSerialized(rows);
            listener.wrote().accept(System.nanoTime() - begun);
            throttle.written(rows.bytes());
            if (compactor.isDueAfter(rows)) tuning.budget().scheduleCompaction(this);
            tuning.budget().wrote(rows.bytes());
            return true;
        } catch (RocksDBException failure) {
            if (!wouldWait(failure) && !recordsDamage(failure)) throw failed("a write", failure);
            throttle.refused(rows.bytes());
            return false;
        } finally {
            guard.release();
        }
    }

    private void writeSerialized(RocksBatch batch) throws RocksDBException {
        try (var rows = new WriteBatch(batch.serialized())) {
            db.write(writeOptions, rows);
        }
    }

    private void writeDirect(RocksBatch batch) throws RocksDBException {
        DirectBatch direct = tuning.budget().takeDirectBatch();
        try {
            batch.copyTo(direct, handles);
            db.write(writeOptions, direct.rows);
        } finally {
            tuning.budget().recycle(direct);
        }
    }

    @Override
    public boolean isThrottled() {
        return throttle.isWaiting() || damage.get() != null;
    }

    @Override
    public Optional<String> damage() {
        return Optional.ofNullable(damage.get());
    }

    @Override
    public void markDamaged(String found) {
        if (damage.compareAndSet(null, found)) BlobCheck.logDamagedFiles(directory(), found);
    }

    private Path directory() {
        return Path.of(db.getName());
    }

    /** Returns whether a failure shows damage, and if so records it. */
    private boolean recordsDamage(RocksDBException failure) {
        if (!isDamage(failure)) return false;
        markDamaged(describe(directory(), failure.getMessage()));
        return true;
    }

    /**
     * Whether a file that is read has a wrong checksum or is gone. RocksDB has no code for the
     * latter.
     */
    static boolean isDamage(RocksDBException failure) {
        Status status = failure.getStatus();
        return (status != null && status.getCode() == Status.Code.Corruption)
                || MISSING_FILE.matcher(String.valueOf(failure.getMessage())).find();
    }

    static String describe(Path directory, String damage) {
        return "the store in " + directory + " is damaged: " + damage;
    }

    private long delayedRate() {
        return readProperty(_ -> db.getLongProperty("rocksdb.actual-delayed-write-rate"))
                .orElse(0L);
    }

    @Override
    public long freeBytes() {
        if (isStoppedForSpace()) return 0;
        return Math.max(0, compactor.freeBytes() - tuning.budget().unflushedBytes());
    }

    /** The size of all memtables. */
    long unflushedBytes() {
        return sumOverFamilies("rocksdb.cur-size-all-mem-tables");
    }

    private long sumOverFamilies(String property) {
        return readProperty(_ -> db.getAggregatedLongProperty(property)).orElse(0L);
    }

    @Override
    public StoreView view() {
        guard.acquire();
        try {
            RocksView view = new RocksView(this, db, guard);
            views.add(view);
            return view;
        } finally {
            guard.release();
        }
    }

    void unregister(RocksView view) {
        views.remove(view);
    }

    ColumnFamilyHandle handle(ColumnFamily family) {
        return handles.get(family.ordinal());
    }

    @Override
    public boolean flush() {
        if (isStopped()) return false;
        guard.acquire();
        try {
            long begun = System.nanoTime();
            flushAll(flushOptions);
            listener.flushed().accept(System.nanoTime() - begun);
            tuning.budget().flushed(this);
            return true;
        } catch (RocksDBException failure) {
            if (isNoSpace(failure) || recordsDamage(failure)) return false;
            throw failed("a flush", failure);
        } finally {
            guard.release();
        }
    }

    /**
     * Flushes all column families atomically, then hard-links a point-in-time copy of them into a
     * new directory. Returns false if there is no free space.
     */
    boolean checkpoint(Path directory) {
        if (isStoppedForSpace()) return false;
        guard.acquire();
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            flushAll(flushOptions);
            withFixedFamilies(() -> checkpoint.createCheckpoint(directory.toString()));
            tuning.budget().flushed(this);
            checkFiles();
            return true;
        } catch (RocksDBException failure) {
            if (isNoSpace(failure)) return false;
            throw failed("a checkpoint", failure);
        } finally {
            guard.release();
        }
    }

    /** Verifies the checksums of all blocks. Returns the error, or empty if all are intact. */
    Optional<String> whyCorrupt() {
        guard.acquire();
        try {
            db.verifyChecksum();
            if (has(ColumnFamily.VALUES)) readAllValues();
            return Optional.empty();
        } catch (RocksDBException failure) {
            recordsDamage(failure);
            return Optional.of(String.valueOf(failure.getMessage()));
        } finally {
            guard.release();
        }
    }

    /** Reads the blob files, whose checksums {@code verifyChecksum} does not check. */
    private void readAllValues() throws RocksDBException {
        try (var values = db.newIterator(handle(ColumnFamily.VALUES), noCacheOptions)) {
            values.seekToFirst();
            while (values.isValid()) values.next();
            values.status();
        }
    }

    /** The size of a family's SST and blob files. */
    static long fileBytes(RocksDB db, ColumnFamilyHandle family) throws RocksDBException {
        long tables = db.getLongProperty(family, "rocksdb.live-sst-files-size");
        return tables + new BlobFiles(db, family).bytes();
    }

    @Override
    public long bytes() {
        guard.acquire();
        try {
            long bytes = 0;
            for (ColumnFamilyHandle handle : handles) {
                bytes += fileBytes(db, handle);
                // Skip empty memtables, which report a nonzero size.
                if (db.getLongProperty(handle, "rocksdb.num-entries-active-mem-table") > 0
                        || db.getLongProperty(handle, "rocksdb.num-immutable-mem-table") > 0)
                    bytes += db.getLongProperty(handle, "rocksdb.cur-size-all-mem-tables");
            }
            return bytes;
        } catch (RocksDBException failure) {
            throw failed("a property", failure);
        } finally {
            guard.release();
        }
    }

    /**
     * Whether a flush or a compaction has exceeded a disk quota. RocksDB then serves reads, but
     * refuses writes until it is reopened. Only a write reveals the cause, so this tries one.
     */
    boolean isStoppedByQuota() {
        return isStoppedBy(RocksStore::isOverQuota);
    }

    /**
     * Whether RocksDB has stopped writes for lack of space. Do not flush in that state. Each failed
     * flush blocks the shared flush thread for a second, and RocksDB resumes writes only when no
     * flush is pending.
     */
    private boolean isStoppedForSpace() {
        return isStoppedBy(RocksStore::isNoSpace);
    }

    /** Whether the store's files must not change now, for lack of space or because of damage. */
    private boolean isStopped() {
        return isStoppedForSpace() || damage.get() != null;
    }

    private boolean isStoppedBy(Predicate<RocksDBException> cause) {
        if (!guard.tryAcquire()) return false;
        try (var nothing = new WriteBatch()) {
            if (db.getLongProperty("rocksdb.background-errors") > 0)
                db.write(writeOptions, nothing);
            return false;
        } catch (RocksDBException failure) {
            return !recordsDamage(failure) && cause.test(failure);
        } finally {
            guard.release();
        }
    }

    /** The size of the active memtables, which excludes those that are being flushed. */
    long activeMemtableBytes() {
        return sumOverFamilies("rocksdb.cur-size-active-mem-table");
    }

    /** Starts a background flush of the active memtables. Returns false if it could not. */
    boolean beginFlush() {
        if (isStopped()) return false;
        try (var options = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
            return attempt(() -> flushAll(options));
        }
    }

    /** Schedules a merge of small files, if there are too many. Never blocks. */
    void checkFiles() {
        compactor.checkFiles();
        tuning.budget().scheduleCompaction(this);
    }

    /** Does all {@link ManualCompactor manual compaction} that is possible now. */
    void compactNow() {
        if (!isStopped()) attempt(() -> withFixedFamilies(compactor::compactNow));
    }

    /** Runs one manual compaction step. The next write or flush reports any disk error. */
    ManualCompactor.Progress compactionStep() {
        if (!guard.tryAcquire()) return ManualCompactor.Progress.DONE;
        familyLock.readLock().lock();
        try {
            if (damage.get() != null) return ManualCompactor.Progress.DONE;
            return isStoppedForSpace() ? ManualCompactor.Progress.LATER : compactor.step();
        } catch (RocksDBException refused) {
            recordsDamage(refused);
            return ManualCompactor.Progress.LATER;
        } finally {
            familyLock.readLock().unlock();
            guard.release();
        }
    }

    boolean isShortOfSpace() {
        return compactor.isShortOfSpace();
    }

    /** Sets this store's open-file limit. Returns false if it could not. */
    boolean limitOpenFiles(int max) {
        return attempt(
                () -> db.setDBOptions(MutableDBOptions.builder().setMaxOpenFiles(max).build()));
    }

    interface Attempt {
        void run() throws RocksDBException;
    }

    /** Runs optional work. Returns false on failure; a later write or flush reports disk errors. */
    private boolean attempt(Attempt work) {
        if (!guard.tryAcquire()) return false;
        try {
            work.run();
            return true;
        } catch (RocksDBException refused) {
            recordsDamage(refused);
            return false;
        } finally {
            guard.release();
        }
    }

    boolean isClosed() {
        return readProperty(_ -> true).isEmpty();
    }

    /** Reads properties of the open database; empty if it is closed. */
    <T> Optional<T> readProperty(PropertyReader<T> reader) {
        if (!guard.tryAcquire()) return Optional.empty();
        try {
            return Optional.of(reader.read(db));
        } catch (RocksDBException failure) {
            throw failed("a property", failure);
        } finally {
            guard.release();
        }
    }

    interface PropertyReader<T> {
        T read(RocksDB db) throws RocksDBException;
    }

    @Override
    public void close() {
        compactor.cancel();
        if (!guard.close()) return;
        compactor.close();
        tuning.budget().closed(this);
        views.forEach(RocksView::release);
        for (ColumnFamilyHandle handle : handles) handle.close();
        db.close();
        writeOptions.close();
        readOptions.close();
        noCacheOptions.close();
        durableOptions.close();
        flushOptions.close();
        tuning.close();
    }

    /** Writes the row that records the storage format's version, if it is missing. */
    void ensureFormat() {
        if (get(ColumnFamily.META, RowLayout.FORMAT_KEY).isPresent()) return;
        StoreBatch batch = batch();
        batch.put(
                ColumnFamily.META,
                RowLayout.FORMAT_KEY,
                RowLayout.varint(RowLayout.FORMAT_OF_VERSION_1));
        InvariantViolation.require(write(batch), "a fresh store refuses its first row");
    }

    private static boolean wouldWait(RocksDBException failure) {
        Status status = failure.getStatus();
        return (status != null && status.getCode() == Status.Code.Incomplete) || isNoSpace(failure);
    }

    static boolean isNoSpace(RocksDBException failure) {
        Status status = failure.getStatus();
        boolean isFull = status != null && status.getSubCode() == Status.SubCode.NoSpace;
        return isFull || isOverQuota(failure);
    }

    /**
     * Whether a disk quota is used up. RocksDB has no error code for that, as it has for a full
     * disk, so this checks the operating system's error text.
     */
    private static boolean isOverQuota(RocksDBException failure) {
        return String.valueOf(failure.getMessage()).contains("quota exceeded");
    }

    /**
     * The error for a failed call.
     *
     * @throws StoreDamagedException instead, if the failure shows damage
     */
    InvariantViolation failed(String what, RocksDBException failure) {
        if (recordsDamage(failure)) throw new StoreDamagedException(damage.get());
        return new InvariantViolation(
                what + " of the store failed: " + failure.getMessage(), failure);
    }
}
