package io.quorate.adapter.rocks;

import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps all stores of a node within one set of {@link RocksLimits}. They share one block cache, the
 * memtable memory and the open-file limit; RocksDB's threads are process-wide anyway. Thread-safe.
 *
 * <p>At the memtable limit, RocksDB would flush whichever database writes next, however small its
 * memtables. So a background thread flushes the fullest database before the limit is reached.
 */
public final class RocksBudget {

    /** Memtable usage is checked each time that 1/64 of the memtable budget has been written. */
    private static final int CHECKS_PER_FILL = 64;

    /**
     * The fullest store is flushed once active memtables use this share of the budget. RocksDB's
     * own threshold is 7/8.
     */
    private static final double FILLING_PART = 0.75;

    /** After a manual compaction step, the thread sleeps this multiple of the step's duration. */
    private static final int REST_FACTOR = 9;

    private static final long REST_NANOS_MAX = 10_000_000_000L;

    /** How often a store is asked whether its manual compaction is due. */
    private static final long COMPACTION_CHECK_NANOS = 1_000_000_000;

    /**
     * The fraction of the cache that is reserved for indexes and filters. Every random read of a
     * file needs its index and filter, which are about a hundred times the size of a data block.
     */
    private static final double INDEX_RATIO = 0.5;

    /**
     * Log2 of the number of block cache shards. With RocksDB's default, a shard is too small to
     * hold the Bloom filter of a large file, so every get would read that filter from disk.
     */
    private static final int CACHE_SHARD_BITS = 2;

    /** The native memory that all databases share. Memtables are charged to the block cache. */
    record Memory(Cache cache, WriteBufferManager memtables) {}

    private final RocksLimits limits;
    private final OpenFileLimits files;
    private final Set<RocksStore> stores = ConcurrentHashMap.newKeySet();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicReference<byte[]> spareBuffer = new AtomicReference<>();
    private final AtomicReference<DirectBatch> spareDirectBatch = new AtomicReference<>();
    private final Executor thread;
    private final Set<RocksStore> awaitingCompaction = ConcurrentHashMap.newKeySet();
    private final ScheduledThreadPoolExecutor compactionThread =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().name("tidying").daemon().factory());
    private int checks;

    /** The shared native memory; allocated only while a store is open. */
    private Optional<Memory> memory = Optional.empty();

    private int users;

    public RocksBudget(RocksLimits limits) {
        this(
                limits,
                new ThreadPoolExecutor(
                        0,
                        1,
                        5,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(1),
                        Thread.ofPlatform().name("stores").daemon().factory(),
                        new ThreadPoolExecutor.DiscardPolicy()));
    }

    /**
     * @param thread runs the checks of the memtable and open-file limits, one at a time. It may
     *     drop a check if another is already queued
     */
    RocksBudget(RocksLimits limits, Executor thread) {
        this.limits = limits;
        this.files = new OpenFileLimits(limits.openFilesMax());
        this.thread = thread;
        compactionThread.setKeepAliveTime(5, TimeUnit.SECONDS);
        compactionThread.allowCoreThreadTimeOut(true);
        compactionThread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Stops the threads. Call it after closing the stores. Idle threads also end by themselves. */
    public void stopThreads() {
        compactionThread.shutdownNow();
        if (thread instanceof ExecutorService own) own.shutdown();
    }

    RocksLimits limits() {
        return limits;
    }

    /** The open-file limit for a store that is opened now. */
    int filesLeft() {
        return files.left();
    }

    /** Holds one spare buffer, which the write batches of all stores reuse. */
    AtomicReference<byte[]> spareBuffer() {
        return spareBuffer;
    }

    /** An empty native batch. Hand it to {@link #recycle} afterwards. */
    DirectBatch takeDirectBatch() {
        return Objects.requireNonNullElseGet(spareDirectBatch.getAndSet(null), DirectBatch::new);
    }

    /** Keeps one native batch for all stores, unless it has grown too large. */
    void recycle(DirectBatch used) {
        boolean isSmall = used.rows.getDataSize() <= RocksBatch.REUSED_BYTES_MAX;
        used.rows.clear();
        if (!isSmall || !spareDirectBatch.compareAndSet(null, used)) used.close();
    }

    /** The memory for a database that is about to be opened. */
    synchronized Memory acquireMemory() {
        if (users++ == 0) {
            var cache = new LRUCache(limits.memoryBytesMax(), CACHE_SHARD_BITS, false, INDEX_RATIO);
            var memtables = new WriteBufferManager(limits.memtableBytes(), cache);
            memory = Optional.of(new Memory(cache, memtables));
        }
        return memory.orElseThrow();
    }

    /** Call when a database closes or fails to open. The last one frees the shared memory. */
    synchronized void releaseMemory() {
        if (--users > 0) return;
        memory.orElseThrow().memtables().close();
        memory.orElseThrow().cache().close();
        memory = Optional.empty();
        Optional.ofNullable(spareDirectBatch.getAndSet(null)).ifPresent(DirectBatch::close);
    }

    void opened(RocksStore store, Path directory, int filesMax) {
        stores.add(store);
        files.opened(store, directory, filesMax);
        thread.execute(files::rebalance);
    }

    /** Sets how many files all stores may keep open. */
    public void limitOpenFiles(int max) {
        files.limit(max);
    }

    /** Recounts a store's files after a flush, and rebalances the open-file limits. */
    void flushed(RocksStore store) {
        files.count(store);
        thread.execute(files::rebalance);
    }

    void closed(RocksStore store) {
        stores.remove(store);
        files.closed(store);
    }

    /** Counts written bytes, and periodically triggers a memtable check. Never blocks. */
    void wrote(int bytes) {
        if (writtenBytes.addAndGet(bytes) < limits.memtableBytes() / CHECKS_PER_FILL) return;
        writtenBytes.set(0);
        thread.execute(this::check);
    }

    /** Schedules a store's {@link ManualCompactor manual compaction}. Never waits. */
    void scheduleCompaction(RocksStore store) {
        compactAfter(store, COMPACTION_CHECK_NANOS);
    }

    private void compactAfter(RocksStore store, long nanos) {
        if (!awaitingCompaction.add(store)) return;
        var _ = compactionThread.schedule(() -> compact(store), nanos, TimeUnit.NANOSECONDS);
    }

    /** Runs one compaction step and requeues the store, so that a large one starves no other. */
    private void compact(RocksStore store) {
        awaitingCompaction.remove(store);
        long begun = System.nanoTime();
        ManualCompactor.Progress progress = store.compactionStep();
        long rest = Math.min(REST_FACTOR * (System.nanoTime() - begun), REST_NANOS_MAX);
        switch (progress) {
            case MORE -> {
                if (!store.isShortOfSpace()) LockSupport.parkNanos(rest);
                compactAfter(store, 0);
            }
            case LATER -> scheduleCompaction(store);
            case DONE -> {}
        }
    }

    /** The total size of all stores' memtables. */
    long unflushedBytes() {
        return stores.stream().mapToLong(RocksStore::unflushedBytes).sum();
    }

    private void check() {
        if (stores.size() > 1) flushFullest();
        if (++checks % CHECKS_PER_FILL != 0) return;
        stores.forEach(RocksStore::checkFiles);
        files.count();
        files.rebalance();
    }

    private void flushFullest() {
        record Filling(RocksStore store, long bytes) {}
        List<Filling> fullestFirst =
                stores.stream()
                        .map(store -> new Filling(store, store.activeMemtableBytes()))
                        .sorted(Comparator.comparingLong(Filling::bytes).reversed())
                        .toList();
        long bytes = fullestFirst.stream().mapToLong(Filling::bytes).sum();
        for (Filling next : fullestFirst) {
            if (bytes <= limits.memtableBytes() * FILLING_PART) return;
            if (next.store().beginFlush()) bytes -= next.bytes();
        }
    }
}
