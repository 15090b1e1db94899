package io.quorate.adapter.rocks;

/**
 * The resources that the stores of one {@link RocksBudget} may use, however many keys they hold.
 *
 * @param blockCacheBytes memory for blocks, indexes and filters
 * @param memtableBytes memory for data of all families that is not in files yet; flushes begin well
 *     before this limit
 * @param backgroundJobs flushes and compactions of one store at the same time
 * @param openFilesMax open files, which take a few hundred bytes each; opening one costs as much as
 *     ten gets
 */
public record RocksLimits(
        long blockCacheBytes, long memtableBytes, int backgroundJobs, int openFilesMax) {

    /**
     * The compaction threads of the process. A store uses one at a time, and one store at a time is
     * compacted manually. So one thread is always left for the compactions that writes wait for.
     */
    public static final int COMPACTION_THREADS = 2;

    /** The descriptors of a store that can keep ten tables open. */
    public static final int STORE_FILES_USUAL = 20;

    /**
     * The descriptors of a store that keeps two. Nine are its directory, lock, logs and manifest.
     */
    public static final int STORE_FILES_MIN = 12;

    /** For a node on two shared cores. */
    public static final RocksLimits DEFAULT = new RocksLimits(32L << 20, 40L << 20, 2, 2048);

    /** The memory for blocks and memtables, in bytes. */
    public long memoryBytesMax() {
        return blockCacheBytes + memtableBytes;
    }
}
