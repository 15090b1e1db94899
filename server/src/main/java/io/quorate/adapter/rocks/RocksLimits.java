package io.quorate.adapter.rocks;

/**
 * The resources that the stores of one {@link RocksBudget} may use, however many keys they hold.
 *
 * @param blockCacheBytes memory for blocks, indexes and filters
 * @param memtableBytes memory for the memtables of all column families; flushes begin well before
 *     this limit
 * @param backgroundJobs concurrent flushes and compactions for each store
 * @param openFilesMax the limit on open files, which take a few hundred bytes each; opening one
 *     costs as much as ten gets
 */
public record RocksLimits(
        long blockCacheBytes, long memtableBytes, int backgroundJobs, int openFilesMax) {

    /**
     * The compaction threads of the process. Manual compaction uses at most one of them, so the
     * other is always free for the automatic compactions that writes wait for.
     */
    public static final int COMPACTION_THREADS = 2;

    /** The usual minimum of file descriptors per store: ten for SST files, ten reserved. */
    public static final int STORE_FILES_USUAL = 20;

    /**
     * The fewest file descriptors that a store needs: two for open SST files, and ten that RocksDB
     * reserves for other files. Its directory, lock file, logs and manifest use nine of the ten.
     */
    public static final int STORE_FILES_MIN = 12;

    /** The default limits, sized for a node on two shared cores. */
    public static final RocksLimits DEFAULT = new RocksLimits(32L << 20, 40L << 20, 2, 2048);

    /** The memory for blocks and memtables, in bytes. */
    public long memoryBytesMax() {
        return blockCacheBytes + memtableBytes;
    }
}
