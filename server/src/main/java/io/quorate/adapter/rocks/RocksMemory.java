package io.quorate.adapter.rocks;

import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/** The native memory that databases share. Memtables take theirs from the cache. */
record RocksMemory(Cache cache, WriteBufferManager memtables) {

    /**
     * The part of the cache that is reserved for indexes and filters. If a file is read at random,
     * every read needs them, and they are about a hundred times the size of a block.
     */
    private static final double INDEX_RATIO = 0.5;

    /**
     * The cache has two to the power of this many shards, by hash. By default RocksDB would make so
     * many that the filter of a large file fits into none, and every get would read it from the
     * file.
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
