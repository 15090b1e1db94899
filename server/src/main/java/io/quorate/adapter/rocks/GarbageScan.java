package io.quorate.adapter.rocks;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Measures how much of a family's space holds no live row, by comparing the rows with their files.
 * So it finds what deletes, overwrites and removed ranges have left, also before the last start.
 */
final class GarbageScan {

    /** Less is not worth a flush and a compaction. */
    static final long GARBAGE_BYTES_MIN = 8 << 20;

    /** Live rows are written anew only to free this part of their range. */
    private static final int GARBAGE_PART = 4;

    /** On a disk that is nearly full, garbage counts so many times. */
    private static final int SHORT_WEIGHT = 4;

    /** One step reads so many live rows: half of a file that a compaction makes. */
    private static final long STEP_BYTES_MAX = 32 << 20;

    /** In a file, a row has a sequence number and three lengths. */
    private static final int ROW_OVERHEAD_BYTES = 12;

    /** One of so many keys is stored whole. The others leave out what the one before has. */
    private static final int RESTART_INTERVAL = 16;

    /** The index has up to one key for so many bytes of rows. */
    private static final int BLOCK_BYTES = 4 << 10;

    static final byte[] FIRST = {};

    /** Above every key, because none begins with sixteen such bytes. */
    static final byte[] END = new byte[16];

    static {
        Arrays.fill(END, (byte) 0xff);
    }

    /** A range of keys without its end, and about how many bytes it takes and would need. */
    final class Usage {
        final byte[] from;
        final byte[] to;
        final long storedBytes;
        final long liveBytes;

        private Usage(byte[] from, byte[] to, long storedBytes, long liveBytes) {
            this.from = from;
            this.to = to;
            this.storedBytes = storedBytes;
            this.liveBytes = liveBytes;
        }

        boolean isLast() {
            return Arrays.equals(to, END);
        }

        boolean isWorthCompacting() {
            long garbage = weighted(storedBytes - liveBytes);
            return garbage >= GARBAGE_BYTES_MIN && garbage >= storedBytes / GARBAGE_PART;
        }
    }

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final BooleanSupplier isShortOfSpace;

    GarbageScan(RocksDB db, ColumnFamilyHandle family, BooleanSupplier isShortOfSpace) {
        this.isShortOfSpace = isShortOfSpace;
        this.db = db;
        this.family = family;
    }

    /** Measures the next range. If enough garbage lies before the first row, it ends there. */
    Usage next(byte[] from) throws RocksDBException {
        long rest = storedBytes(from, END);
        if (weighted(rest) < GARBAGE_BYTES_MIN) return new Usage(from, END, rest, rest);
        try (var options = new ReadOptions().setFillCache(false);
                RocksIterator rows = db.newIterator(family, options)) {
            rows.seek(from);
            Usage gap = upTo(rows, from, 0);
            if (gap.isWorthCompacting()) return gap;
            long live = 0;
            byte[] before = FIRST;
            for (; rows.isValid() && live < STEP_BYTES_MAX; rows.next()) {
                byte[] key = rows.key();
                live += bytesInFile(before, key, rows.value(FIRST));
                before = key;
            }
            return upTo(rows, from, live);
        }
    }

    private long weighted(long bytes) {
        return isShortOfSpace.getAsBoolean() ? SHORT_WEIGHT * bytes : bytes;
    }

    private Usage upTo(RocksIterator rows, byte[] from, long liveBytes) throws RocksDBException {
        rows.status();
        byte[] to = rows.isValid() ? rows.key() : END;
        return new Usage(from, to, storedBytes(from, to), liveBytes);
    }

    private static long bytesInFile(byte[] keyBefore, byte[] key, int valueBytes) {
        int shared = Math.max(0, Arrays.mismatch(keyBefore, key));
        long row = (long) ROW_OVERHEAD_BYTES + key.length - shared + valueBytes;
        row += shared / RESTART_INTERVAL;
        // A large row has a block of its own, which has the whole key, as the index may.
        return row + (shared + key.length) * Math.min(row, BLOCK_BYTES) / BLOCK_BYTES;
    }

    /** About how many bytes a range takes in files and in memory, garbage included. */
    long storedBytes(byte[] first, byte[] end) {
        if (Arrays.compareUnsigned(first, end) >= 0) return 0;
        try (var from = new Slice(first);
                var to = new Slice(end)) {
            return db.getApproximateSizes(
                            family,
                            List.of(new Range(from, to)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        }
    }
}
