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
 * Estimates the garbage in a column family, by comparing the size of its live rows with the size of
 * its files. This finds the space left by deletes, overwrites and range deletes, even from before a
 * restart.
 */
record GarbageScan(RocksDB db, ColumnFamilyHandle family, BooleanSupplier isShortOfSpace) {

    /** The least garbage that is worth a flush and a compaction. */
    static final long GARBAGE_BYTES_MIN = 8 << 20;

    /** A key range is compacted only if at least a quarter of its stored bytes are garbage. */
    private static final int GARBAGE_PART = 4;

    /** On a nearly full disk, garbage counts this many times, so compaction starts sooner. */
    private static final int SHORT_WEIGHT = 4;

    /** The most live bytes that one step of the scan reads: half of a compaction's output file. */
    private static final long STEP_BYTES_MAX = 32 << 20;

    /** The overhead of a row in an SST file: a sequence number and three lengths. */
    private static final int ROW_OVERHEAD_BYTES = 12;

    /** RocksDB's restart interval: every 16th key is stored whole, the rest prefix-compressed. */
    private static final int RESTART_INTERVAL = 16;

    /** The smallest SST block size in use. The index holds at most one key for each block. */
    private static final int BLOCK_BYTES = 4 << 10;

    static final byte[] FIRST = {};

    /** An upper bound for all keys: no key begins with sixteen 0xff bytes. */
    static final byte[] END = new byte[16];

    static {
        Arrays.fill(END, (byte) 0xff);
    }

    /** A key range (end exclusive), with estimates of its stored and its live bytes. */
    @SuppressWarnings("ArrayRecordComponent") // nothing compares two of them
    record Usage(byte[] from, byte[] to, long storedBytes, long liveBytes) {
        boolean isLast() {
            return Arrays.equals(to, END);
        }

        /** This range, if so many bytes of its garbage cannot be freed yet. */
        Usage keeping(long pinnedBytes) {
            return new Usage(from, to, storedBytes, Math.min(storedBytes, liveBytes + pinnedBytes));
        }
    }

    boolean isWorthCompacting(Usage range) {
        return isWorthFreeing(range.storedBytes - range.liveBytes, range.storedBytes);
    }

    /** Whether files of {@code storedBytes} have enough garbage to be rewritten. */
    boolean isWorthFreeing(long garbageBytes, long storedBytes) {
        long garbage = weighted(garbageBytes);
        return garbage >= GARBAGE_BYTES_MIN && garbage >= storedBytes / GARBAGE_PART;
    }

    /**
     * Measures the stored and live bytes of a key range that starts at {@code from}. If the range
     * starts with enough deleted rows to be worth compacting, it ends at the first live row.
     */
    Usage next(byte[] from) throws RocksDBException {
        long rest = storedBytes(from, END);
        if (weighted(rest) < GARBAGE_BYTES_MIN) return new Usage(from, END, rest, rest);
        try (var options = new ReadOptions().setFillCache(false);
                RocksIterator rows = db.newIterator(family, options)) {
            rows.seek(from);
            Usage gap = upTo(rows, from, 0);
            if (isWorthCompacting(gap)) return gap;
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
        // Each SST block stores two extra keys: its uncompressed first key, and its index key.
        // Charge this row for them in proportion to how much of a block it fills.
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
