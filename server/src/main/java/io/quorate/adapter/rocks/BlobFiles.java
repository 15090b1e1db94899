package io.quorate.adapter.rocks;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    /**
     * One blob file in the property {@code rocksdb.sstables}, which lists the oldest first.
     * RocksDB's Java API has no other way to learn the garbage of each file.
     */
    private static final Pattern FILE =
            Pattern.compile("total_blob_bytes: (\\d+) .* garbage_blob_bytes: (\\d+)");

    /** The oldest {@code count} files, and their sizes together. */
    record Oldest(int count, long bytes, long garbageBytes) {
        static final Oldest NONE = new Oldest(0, 0, 0);

        long liveBytes() {
            return bytes - garbageBytes;
        }

        Oldest plus(long fileBytes, long fileGarbageBytes) {
            return new Oldest(count + 1, bytes + fileBytes, garbageBytes + fileGarbageBytes);
        }
    }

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

    /** The oldest files: a quarter of all, within a limit on their size, but at least one. */
    Oldest oldestQuarter(long bytesMax) throws RocksDBException {
        List<Oldest> choices = choices(bytesMax);
        return choices.isEmpty() ? Oldest.NONE : choices.getLast();
    }

    /** As many of the oldest quarter as are together mostly garbage. Often there are none. */
    Oldest oldestMostlyGarbage(long bytesMax) throws RocksDBException {
        return choices(bytesMax).reversed().stream()
                .filter(files -> files.garbageBytes() > files.liveBytes())
                .findFirst()
                .orElse(Oldest.NONE);
    }

    /** The oldest file, the oldest two, and so on up to {@link #oldestQuarter}. */
    private List<Oldest> choices(long bytesMax) throws RocksDBException {
        long countMax = Math.max(1, count() / 4);
        List<Oldest> choices = new ArrayList<>();
        Oldest files = Oldest.NONE;
        Matcher file = FILE.matcher(db.getProperty(family, "rocksdb.sstables"));
        while (files.count() < countMax && file.find()) {
            files = files.plus(Long.parseLong(file.group(1)), Long.parseLong(file.group(2)));
            if (files.count() > 1 && files.bytes() > bytesMax) break;
            choices.add(files);
        }
        return choices;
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
