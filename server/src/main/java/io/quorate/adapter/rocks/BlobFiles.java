package io.quorate.adapter.rocks;

import static java.util.Comparator.comparingInt;
import static java.util.Comparator.naturalOrder;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import java.io.File;
import java.util.ArrayList;
import java.util.List;

/**
 * The blob files that hold the large values of one store. The column family's SST files are only an
 * index into them. RocksDB learns that a value is garbage when it compacts that index, and deletes
 * a blob file once all its values are garbage.
 *
 * <p>RocksDB's garbage collector moves the live values out of the oldest files in every compaction,
 * however little garbage they have (rocksdb#11570). So it is on only during {@link #collect}.
 */
record BlobFiles(RocksDB db, ColumnFamilyHandle family) {

    /** The size at which a compaction begins a new blob file. A flush writes a smaller one. */
    static final long FILE_BYTES_MAX = 64 << 20;

    /** More small files than this are merged, because a snapshot has a limit on its files. */
    private static final long SMALL_FILES_MAX = 4_096;

    /** The size of all files, garbage included. */
    long bytes() throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.live-blob-file-size");
    }

    long garbageBytes() throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.live-blob-file-garbage-size");
    }

    /** A rough size of the average value. It is too high after many deletes. */
    long bytesPerValue() throws RocksDBException {
        return bytes() / Math.max(1, db.getLongProperty(family, "rocksdb.estimate-num-keys"));
    }

    /** The sizes of the oldest files: a quarter of all, within a limit, but at least one. */
    List<Long> oldestSizes(long bytesMax) throws RocksDBException {
        List<String> names =
                db.getLiveFiles(false).files.stream()
                        .filter(name -> name.endsWith(".blob"))
                        .sorted(comparingInt(String::length).thenComparing(naturalOrder()))
                        .toList();
        List<Long> sizes = new ArrayList<>();
        long bytes = 0;
        for (String name : names) {
            long size = new File(db.getName(), name).length();
            bytes += size;
            if (!sizes.isEmpty() && (bytes > bytesMax || sizes.size() >= names.size() / 4)) break;
            sizes.add(size);
        }
        return sizes;
    }

    private long count() throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.num-blob-files");
    }

    boolean areTooMany() throws RocksDBException {
        return count() > SMALL_FILES_MAX && bytes() / count() < FILE_BYTES_MAX / 2;
    }

    /** Moves the live values of the {@code oldest} files to new files, which frees the old ones. */
    void collect(long oldest, CompactRangeOptions options) throws RocksDBException {
        // RocksDB takes a fraction of the files, and rounds down.
        double fraction = Math.min(1, (oldest + 0.5) / count());
        var collector = MutableColumnFamilyOptions.builder();
        collector.setBlobGarbageCollectionAgeCutoff(fraction);
        db.setOptions(family, collector.setEnableBlobGarbageCollection(true).build());
        try {
            db.compactRange(family, null, null, options);
        } finally {
            db.setOptions(family, collector.setEnableBlobGarbageCollection(false).build());
        }
    }
}
