package io.quorate.adapter.rocks;

import io.quorate.core.Bytes;
import io.quorate.core.store.Family;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;

import java.io.File;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Gatherers;

/**
 * The compactions of one store that RocksDB does not begin by itself. It compacts only while it is
 * written to, so an idle store would keep the space of removed rows. And it never merges the files
 * of CHANGES, which do not overlap, so each flush would leave one more. One thread at a time
 * tidies.
 */
final class Tidying implements AutoCloseable {

    /** Less removed history is not worth a flush. */
    private static final long REMOVED_BYTES_MIN = 16 << 20;

    /** LATEST is written anew only for removed history of this part of its size. */
    private static final int PARTS_OF_LATEST = 4;

    /** Half of the size of the files that a compaction makes. */
    private static final long SMALL_FILE_BYTES_MAX = 32 << 20;

    static final int SMALL_FILES_MAX = 128;
    private static final int MERGED_FILES = 64;

    /** More than RocksDB writes in one step of a compaction, before it deletes the old files. */
    private static final long STEP_BYTES_MAX = 2L << 30;

    /** What tidying leaves free for flushes and the journal. */
    private static final long FREE_BYTES_MIN = 32 << 20;

    /** A range of CHANGES that has no rows any more, without its end. */
    record Removed(Bytes from, Bytes to) {

        /** History goes in ranges that follow each other. A ring has live rows between its own. */
        Removed then(Removed next) {
            return next.from.equals(to) ? new Removed(from, next.to) : next;
        }
    }

    private final RocksDB db;
    private final File directory;
    private final ColumnFamilyHandle changes;
    private final ColumnFamilyHandle latest;
    private final CompactRangeOptions options =
            new CompactRangeOptions()
                    .setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(
                            CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);

    private volatile Removed removed = new Removed(Bytes.EMPTY, Bytes.EMPTY);

    /** Nobody knows what was deleted before the store was opened. */
    private volatile boolean hasDeletedKeys = true;

    /** RocksDB's sequence number after the last removal. */
    private volatile long removedAt;

    private volatile boolean waitsForRoom;
    private long reclaimedBytes;

    Tidying(RocksDB db, ColumnFamilyHandle[] handles) {
        this.db = db;
        this.directory = new File(db.getName());
        this.changes = handles[Family.CHANGES.ordinal()];
        this.latest = handles[Family.LATEST.ordinal()];
        // RocksDB makes the flag at its first use, and must have it before a compaction begins.
        options.setCanceled(false);
    }

    /** Notes what a written batch has removed. Returns whether there may be space to give back. */
    boolean isDueAfter(RocksBatch batch) {
        if (batch.deletesKeys()) hasDeletedKeys = true;
        if (batch.removedChanges().isEmpty()) return false;
        removedAt = db.getLatestSequenceNumber();
        removed = removed.then(batch.removedChanges().get());
        return true;
    }

    /** Whether a view with this sequence number may show removed rows, and so keeps their space. */
    boolean waitsFor(long sequence) {
        return sequence < removedAt;
    }

    /** Whether LATEST waits for room on the disk. It needs less while no view is open. */
    boolean waitsForRoom() {
        return waitsForRoom;
    }

    /** Does what is worth doing now. Waits for the disk. */
    void tidy() throws RocksDBException {
        Removed range = removed;
        if (!isRemovalInView()) reclaim(range.from().toArray(), range.to().toArray());
        while (mergeSmallFiles()) {}
    }

    /** A compaction would write the removed rows anew for such a view, and free nothing. */
    private boolean isRemovalInView() throws RocksDBException {
        long oldest = db.getLongProperty("rocksdb.oldest-snapshot-sequence");
        return oldest > 0 && waitsFor(oldest);
    }

    /** A deleted value is in both families: as a removed change, and below its key's tombstone. */
    private void reclaim(byte[] from, byte[] to) throws RocksDBException {
        long bytes = to.length == 0 ? 0 : bytesOfChanges(from, to);
        if (bytes >= REMOVED_BYTES_MIN) {
            db.compactRange(changes, from, to, options);
            reclaimedBytes += bytes;
        }
        if (!hasDeletedKeys || reclaimedBytes == 0) return;
        long ofLatest = db.getLongProperty(latest, "rocksdb.live-sst-files-size");
        // Before the look at the room, so that a view that closes meanwhile is not missed.
        waitsForRoom = reclaimedBytes >= ofLatest / PARTS_OF_LATEST;
        if (!waitsForRoom || !hasRoomFor(ofLatest)) return;
        waitsForRoom = false;
        hasDeletedKeys = false;
        reclaimedBytes = 0;
        db.compactRange(latest, null, null, options);
    }

    /** A view's cursor keeps all old files until it is closed, so then no step frees any. */
    private boolean hasRoomFor(long bytes) throws RocksDBException {
        boolean hasNoFigures = directory.getTotalSpace() == 0;
        boolean hasViews = db.getLongProperty("rocksdb.num-snapshots") > 0;
        long needed = hasViews ? bytes : Math.min(bytes, STEP_BYTES_MAX);
        return hasNoFigures || directory.getUsableSpace() > needed + FREE_BYTES_MIN;
    }

    private long bytesOfChanges(byte[] first, byte[] end) {
        try (var from = new Slice(first);
                var to = new Slice(end)) {
            return db.getApproximateSizes(
                            changes,
                            List.of(new Range(from, to)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        }
    }

    /**
     * Merges some small files if there are too many. That writes all between them anew too, so it
     * takes those that lie closest together. Returns whether that left fewer.
     */
    private boolean mergeSmallFiles() throws RocksDBException {
        List<SstFileMetaData> small = smallFiles();
        if (small.size() <= SMALL_FILES_MAX) return false;
        List<SstFileMetaData> closest =
                small.stream()
                        .gather(Gatherers.windowFixed(MERGED_FILES))
                        .filter(files -> files.size() == MERGED_FILES)
                        .min(Comparator.comparingLong(this::bytesSpannedBy))
                        .orElseThrow();
        if (!hasRoomFor(bytesSpannedBy(closest))) return false;
        db.compactRange(
                changes, closest.getFirst().smallestKey(), closest.getLast().largestKey(), options);
        return smallFiles().size() < small.size();
    }

    private long bytesSpannedBy(List<SstFileMetaData> files) {
        return bytesOfChanges(files.getFirst().smallestKey(), files.getLast().largestKey());
    }

    private List<SstFileMetaData> smallFiles() {
        return db.getColumnFamilyMetaData(changes).levels().stream()
                .flatMap(level -> level.files().stream())
                .filter(file -> file.size() <= SMALL_FILE_BYTES_MAX)
                .sorted(Comparator.comparing(SstFileMetaData::smallestKey, Arrays::compareUnsigned))
                .toList();
    }

    /** Breaks the work off, so that the store can close. Any thread may call it. */
    synchronized void cancel() {
        if (options.isOwningHandle()) options.setCanceled(true);
    }

    @Override
    public synchronized void close() {
        options.close();
    }
}
