package io.quorate.adapter.rocks;

import io.quorate.core.store.ColumnFamily;

import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionOptionsUniversal;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Priority;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The options for RocksDB, and the native objects that all its families share. */
final class RocksTuning implements AutoCloseable {

    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final long BLOCK_BYTES = 8 << 10;

    /** The block size for point lookups. Small, because a get reads and checks a whole block. */
    private static final long BLOCK_OF_GETS_BYTES = 4 << 10;

    private static final int FORMAT_VERSION = 6;

    /**
     * The memtable budget is divided by this number to get one memtable's size. About this many
     * memtables exist at once. Two column families are busy: current values, and changes by
     * revision. Each has one active memtable and up to two being flushed, so two to six exist in
     * all.
     */
    private static final int MEMTABLES_AT_ONCE = 5;

    private static final int MEMTABLES_PER_FAMILY_MAX = 4;

    /** The level-0 file count that triggers compaction. More means slower reads, cheaper writes. */
    private static final int FILES_TO_COMPACT = 8;

    private static final int FILES_TO_SLOW_DOWN = 40;
    private static final int FILES_TO_STOP = 60;
    private static final long LEVEL_BASE_BYTES = 128 << 20;

    /**
     * The memtable arena block size. A group that was written once keeps a block for each of its
     * column families. RocksDB's default is 1 MiB.
     */
    private static final long MEMTABLE_STEP_BYTES = 8 << 10;

    /**
     * The write buffer of each file. Even an idle store keeps two: for its manifest, and for its
     * unused write-ahead log. A larger one does not make a flush faster.
     */
    private static final long FILE_BUFFER_BYTES = 16 << 10;

    /** The increment in which disk space is preallocated for the manifest. */
    private static final long MANIFEST_STEP_BYTES = 256 << 10;

    /** One table cache shard only, because RocksDB rounds the open-file limit up for each shard. */
    private static final int TABLE_CACHE_SHARD_BITS = 0;

    private final List<AbstractNativeReference> owned = new ArrayList<>();
    private final RocksLimits limits;
    private final RocksBudget budget;
    private final RocksBudget.Memory memory;

    RocksTuning(RocksBudget budget) {
        this.budget = budget;
        this.limits = budget.limits();
        this.memory = budget.acquireMemory();
    }

    RocksBudget budget() {
        return budget;
    }

    DBOptions database(Path directory) {
        Env.getDefault().incBackgroundThreadsIfNeeded(RocksLimits.COMPACTION_THREADS, Priority.LOW);
        DBOptions options = own(new DBOptions());
        options.setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setParanoidChecks(true)
                .setMaxBackgroundJobs(limits.backgroundJobs())
                .setMaxOpenFiles(budget.filesLeft())
                .setTableCacheNumshardbits(TABLE_CACHE_SHARD_BITS)
                .setMaxFileOpeningThreads(1)
                .setWriteBufferManager(memory.memtables())
                .setAllowConcurrentMemtableWrite(false)
                .setEnableWriteThreadAdaptiveYield(false)
                .setBytesPerSync(1 << 20)
                .setWritableFileMaxBufferSize(FILE_BUFFER_BYTES)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setLogger(own(new RocksLogger(directory)))
                .setManifestPreallocationSize(MANIFEST_STEP_BYTES)
                .setMaxManifestFileSize(16 << 20);
        return options;
    }

    ColumnFamilyOptions family(ColumnFamily family) {
        ColumnFamilyOptions options = own(new ColumnFamilyOptions());
        options.setWriteBufferSize(limits.memtableBytes() / MEMTABLES_AT_ONCE)
                .setArenaBlockSize(MEMTABLE_STEP_BYTES)
                .setMaxWriteBufferNumber(MEMTABLES_PER_FAMILY_MAX)
                .setLevel0FileNumCompactionTrigger(FILES_TO_COMPACT)
                .setLevel0SlowdownWritesTrigger(FILES_TO_SLOW_DOWN)
                .setLevel0StopWritesTrigger(FILES_TO_STOP)
                .setMaxBytesForLevelBase(LEVEL_BASE_BYTES)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setForceConsistencyChecks(true)
                .setTableFormatConfig(table(family));
        if (family == ColumnFamily.HISTORY) useUniversalCompaction(options);
        if (family == ColumnFamily.VALUES)
            options.setEnableBlobFiles(true).setBlobFileSize(BlobFiles.FILE_BYTES_MAX);
        return options;
    }

    /**
     * Selects universal compaction for the column family HISTORY, which holds old versions of keys.
     * HISTORY only grows, is written in random key order, and is seldom read. Each leveled
     * compaction would rewrite most of it. Merging six sorted runs of equal size rewrites far less.
     */
    private void useUniversalCompaction(ColumnFamilyOptions options) {
        options.setCompactionStyle(CompactionStyle.UNIVERSAL)
                .setCompactionOptionsUniversal(
                        own(new CompactionOptionsUniversal())
                                .setMinMergeWidth(6)
                                .setSizeRatio(20)
                                .setMaxSizeAmplificationPercent(400)
                                .setAllowTrivialMove(true));
    }

    private BlockBasedTableConfig table(ColumnFamily family) {
        BlockBasedTableConfig table =
                new BlockBasedTableConfig()
                        .setBlockCache(memory.cache())
                        .setBlockSize(BLOCK_BYTES)
                        .setFormatVersion(FORMAT_VERSION)
                        .setCacheIndexAndFilterBlocks(true)
                        .setCacheIndexAndFilterBlocksWithHighPriority(true)
                        .setPinL0FilterAndIndexBlocksInCache(true);
        if (family == ColumnFamily.LATEST) {
            table.setBlockSize(BLOCK_OF_GETS_BYTES)
                    .setFilterPolicy(own(new BloomFilter(BLOOM_BITS_PER_KEY, false)));
        }
        return table;
    }

    private <T extends AbstractNativeReference> T own(T object) {
        owned.add(object);
        return object;
    }

    @Override
    public void close() {
        for (AbstractNativeReference object : owned.reversed()) object.close();
        budget.releaseMemory();
    }
}
