package io.quorate.adapter.rocks;

/**
 * The resources that the stores of one {@link RocksBudget} may use, however many keys they hold.
 *
 * @param blockCacheBytes memory for blocks, indexes and filters
 * @param memtableBytes memory for data of all families that is not in files yet; flushes begin well
 *     before this limit
 * @param backgroundJobs flushes and compactions at the same time, each on a thread
 * @param openFilesMax open files, which take a few hundred bytes each; opening one costs as much as
 *     ten gets
 */
public record RocksLimits(
        long blockCacheBytes, long memtableBytes, int backgroundJobs, int openFilesMax) {

    /** For a node on two shared cores. */
    public static final RocksLimits DEFAULT = new RocksLimits(32L << 20, 40L << 20, 2, 2048);

    /** The memory for blocks and memtables, in bytes. */
    public long memoryBytesMax() {
        return blockCacheBytes + memtableBytes;
    }
}
