package io.quorate.adapter.rocks;

import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/** The native memory that all databases share. Memtables are charged to the block cache. */
record RocksMemory(Cache cache, WriteBufferManager memtables) {

    /**
     * The fraction of the cache that is reserved for indexes and filters. Every random read of a
     * file needs its index and filter, which are about a hundred times the size of a data block.
     */
    private static final double INDEX_RATIO = 0.5;

    /**
     * Log2 of the number of cache shards. RocksDB's default makes shards too small for the filter
     * of a large file, so every get would read that filter from disk.
     */
    private static final int CACHE_SHARD_BITS = 2;

    static RocksMemory of(RocksLimits limits) {
        var cache = new LRUCache(limits.memoryBytesMax(), CACHE_SHARD_BITS, false, INDEX_RATIO);
        return new RocksMemory(cache, new WriteBufferManager(limits.memtableBytes(), cache));
    }

    void close() {
        memtables.close();
        cache.close();
    }
}
