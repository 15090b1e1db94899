package io.quorate.adapter.rocks;

import io.quorate.core.store.ColumnFamily;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

import java.io.File;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Reclaims disk space with manual compactions. RocksDB compacts only while it is written to, so an
 * idle store would keep the space of deleted rows. RocksDB also never merges files that do not
 * overlap. The column family CHANGES is sorted by revision, so its files do not overlap, and each
 * flush would leave one more file.
 *
 * <p>A column family that may have garbage gets a pass: a {@link GarbageScan} goes through it step
 * by step, and each range with enough garbage is compacted. A pass over VALUES frees {@link
 * BlobFiles} instead. One thread at a time compacts; any thread may request a pass.
 */
final class ManualCompactor implements AutoCloseable {

    /** Whether work remains after a compaction step. */
    enum Progress {
        /** Work remains, and the next compaction step can start at once. */
        MORE,
        /**
         * Work remains, but must wait: for the limit on the scan rate, for an old RocksDB snapshot
         * to close, or for free disk space.
         */
        LATER,
        DONE
    }

    /** Below this much free disk space, compaction after deletes runs without pauses. */
    private static final long LOW_SPACE_BYTES = 256 << 20;

    /** The largest file that counts as small: half the size of a compaction output file. */
    private static final long SMALL_FILE_BYTES_MAX = 32 << 20;

    static final int SMALL_FILES_MAX = 128;
    private static final int MERGED_FILES = 64;

    /** An upper bound on what a compaction writes before RocksDB deletes its input files. */
    private static final long STEP_BYTES_MAX = 2L << 30;

    /** The disk space that manual compaction leaves free for flushes and the journal. */
    private static final long FREE_BYTES_MIN = 8 << 20;

    private final RocksDB db;
    private final File directory;
    private final List<FamilyPasses> families = new CopyOnWriteArrayList<>();
    private final CompactRangeOptions options =
            new CompactRangeOptions()
                    .setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(
                            CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);

    /** How many large values were deleted since the last pass over their family began. */
    private final AtomicLong deletedValues = new AtomicLong();

    private volatile boolean mayHaveSmallFiles = true;

    ManualCompactor(RocksDB db) {
        this.db = db;
        this.directory = new File(db.getName());
        // This call allocates RocksDB's cancel flag, which must exist before a compaction starts.
        options.setCanceled(false);
    }

    /** Adds a family. Those that need almost no free disk space to be compacted come first. */
    void add(ColumnFamily family, ColumnFamilyHandle handle) {
        var passes = new FamilyPasses(family, handle);
        if (family == ColumnFamily.LATEST || family == ColumnFamily.META) families.add(passes);
        else families.addFirst(passes);
    }

    /**
     * Requests a garbage scan of each column family in which a write batch may have deleted or
     * overwritten rows. Returns true if one of these scans was not yet requested.
     */
    boolean isDueAfter(RocksBatch batch) {
        boolean isNew = false;
        if (batch.deletedValues() > 0) deletedValues.addAndGet(batch.deletedValues());
        for (FamilyPasses of : families) {
            boolean deletes = batch.deletesIn(of.family);
            boolean mayOverwrite = batch.putsIn(of.family) && !of.isAppendOnly();
            if (deletes) of.hasDeletes = true;
            if (mayOverwrite && !of.isWritten) of.isWritten = true;
            if (!(deletes || mayOverwrite)) continue;
            if (!of.isChanged) of.isChanged = true;
            if (of.isRequested) continue;
            of.isRequested = true;
            isNew = true;
        }
        return isNew;
    }

    /** Requests a check for too many small files, which flushes may have left. */
    void checkFiles() {
        mayHaveSmallFiles = true;
    }

    boolean isShortOfSpace() {
        return freeBytes() < LOW_SPACE_BYTES;
    }

    /** The usable disk space; unlimited if the file system reports no statistics. */
    long freeBytes() {
        long free = directory.getUsableSpace();
        return free == 0 && directory.getTotalSpace() == 0 ? Long.MAX_VALUE : free;
    }

    /** Runs one bounded step of the compaction work that is due. Blocks on the disk. */
    Progress step() throws RocksDBException {
        for (FamilyPasses of : families) {
            if (of.isDue() && of.step()) return Progress.MORE;
        }
        if (mayHaveSmallFiles) {
            mayHaveSmallFiles = false;
            if (mergeSmallFiles()) checkFiles();
            return Progress.MORE;
        }
        return families.stream().anyMatch(of -> of.isRequested) ? Progress.LATER : Progress.DONE;
    }

    /** Runs all compaction that is possible now, without throttling. */
    void compactNow() throws RocksDBException {
        for (FamilyPasses of : families) {
            while (of.step() && of.isRunning) {}
        }
        while (mergeSmallFiles()) {}
    }

    /** The state of the scan-and-compact passes over one column family. */
    private final class FamilyPasses {
        private final ColumnFamily family;
        private final ColumnFamilyHandle handle;
        private final GarbageScan scan;
        private final ScanThrottle throttle = new ScanThrottle(System.nanoTime());

        /** Whether to scan for deleted rows. Starts true, to find deletes from before a restart. */
        private volatile boolean isRequested = true;

        private volatile boolean hasDeletes;

        /** Whether rows were written since the compactor's last check, about a second ago. */
        private volatile boolean isWritten;

        /** Whether rows were deleted or overwritten since the last pass began. */
        private volatile boolean isChanged;

        private boolean isRunning;

        /** Whether the last scan found garbage worth compacting, but could not free it. */
        private boolean hasGarbage;

        /**
         * A full garbage scan waits until all RocksDB snapshots older than this sequence number are
         * closed; 0 if no scan waits. Until then, scans free only rows that no snapshot shows.
         */
        private long awaitedSequence;

        private byte[] next = GarbageScan.FIRST;

        FamilyPasses(ColumnFamily family, ColumnFamilyHandle handle) {
            this.family = family;
            this.handle = handle;
            // The values that were deleted before a restart are not counted.
            this.hasGarbage = family == ColumnFamily.VALUES;
            this.scan = new GarbageScan(db, handle, ManualCompactor.this::isShortOfSpace);
        }

        /** Whether the family is sorted by revision, so that no row is ever overwritten. */
        boolean isAppendOnly() {
            return family == ColumnFamily.CHANGES || family == ColumnFamily.VALUES;
        }

        boolean isDue() throws RocksDBException {
            if (isRunning || !isRequested) return isRunning;
            long now = System.nanoTime();
            if (isWritten) throttle.overwritten(now);
            isWritten = false;
            if (isShortOfSpace()) return hasDeletes || throttle.allowsPass(now);
            if (family == ColumnFamily.VALUES && hasDeletes) {
                var blobs = new BlobFiles(db, handle);
                long garbage = deletedValues.get() * blobs.bytesPerValue();
                if (scan.isWorthFreeing(garbage, blobs.bytes()))
                    return throttle.allowsUrgentPass(now);
                // A pass over VALUES flushes the whole store, so a few deletes wait for more.
                if (garbage < GarbageScan.GARBAGE_BYTES_MIN && !hasGarbage)
                    return throttle.allowsRarePass(now);
            }
            return (hasDeletes || hasGarbage)
                    ? throttle.allowsPass(now)
                    : throttle.allowsPassForOverwrites(now);
        }

        /**
         * Scans the next key range, and compacts it if it has enough garbage. Returns false if the
         * scan cannot start, because an open RocksDB snapshot still needs the deleted rows.
         */
        boolean step() throws RocksDBException {
            boolean isFirstStep = !isRunning;
            if (isFirstStep && !begin()) return false;
            long begun = System.nanoTime();
            // Clear isRunning first, so that the scan stops if the code below throws.
            isRunning = false;
            try {
                if (family != ColumnFamily.VALUES) isRunning = compactNextRange();
                else isRunning = isFirstStep ? compactIndex() : collectBlobs();
                return true;
            } finally {
                throttle.worked(begun, System.nanoTime());
            }
        }

        /** Returns whether the pass goes on. */
        private boolean compactNextRange() throws RocksDBException {
            GarbageScan.Usage range = scan.next(next);
            GarbageScan.Usage freeable = range.keeping(pinnedBytes(range));
            if (scan.isWorthCompacting(freeable)) compact(freeable);
            next = range.to();
            // The column family CHANGES is sorted by revision, and only its oldest rows are
            // deleted. So once a range is mostly live rows, the scan can stop.
            boolean isRestLive = family == ColumnFamily.CHANGES && !scan.isWorthCompacting(range);
            return !range.isLast() && !isRestLive;
        }

        /** Compacts the index of the blob files, so that RocksDB counts their garbage. */
        private boolean compactIndex() throws RocksDBException {
            deletedValues.set(0);
            return rewrite(
                    scan.storedBytes(GarbageScan.FIRST, GarbageScan.END),
                    () -> db.compactRange(handle, null, null, options));
        }

        /**
         * Rewrites the oldest quarter of the blob files if that is due, or fewer if the disk is
         * short of space. Otherwise it rewrites only old files that are mostly garbage, which costs
         * less than it frees. Returns whether it rewrote any.
         */
        private boolean collectBlobs() throws RocksDBException {
            var blobs = new BlobFiles(db, handle);
            long bytesMax = Math.min(STEP_BYTES_MAX, freeBytes() / 2);
            BlobFiles.Oldest oldest =
                    scan.isWorthFreeing(blobs.garbageBytes(), blobs.bytes()) || blobs.areTooMany()
                            ? blobs.oldestQuarter(bytesMax)
                            : blobs.oldestMostlyGarbage(bytesMax);
            return oldest.count() > 0
                    && rewrite(oldest.liveBytes(), () -> blobs.collect(oldest.count(), options));
        }

        /**
         * Starts a garbage scan. Compaction keeps the rows that an open RocksDB snapshot shows, so
         * the scan first lets short reads end. A long read, such as a scrub, must not keep the rows
         * that were written after it began. So beside it a scan starts whenever rows have changed,
         * and a full scan stays requested for the time after the read.
         */
        private boolean begin() throws RocksDBException {
            boolean hasWaited = awaitedSequence != 0;
            if (!hasWaited) awaitedSequence = db.getLatestSequenceNumber();
            boolean isBesideOldView = oldestView() < awaitedSequence;
            if (isBesideOldView && !(hasWaited && isChanged)) return false;
            if (!isBesideOldView) awaitedSequence = 0;
            isRequested = isBesideOldView;
            isChanged = false;
            hasDeletes = false;
            hasGarbage = isBesideOldView;
            next = GarbageScan.FIRST;
            throttle.passBegins();
            return true;
        }

        private void compact(GarbageScan.Usage range) throws RocksDBException {
            double livePart = (double) range.liveBytes() / range.storedBytes();
            rewrite(
                    (long) (livePart * bytesOfFilesAround(range)),
                    () -> db.compactRange(handle, range.from(), range.to(), options));
        }

        /**
         * Runs a compaction that writes about this many bytes, and returns false if the disk has no
         * room for them. Requests another pass if garbage may remain.
         */
        private boolean rewrite(long bytes, RocksStore.Attempt compaction) throws RocksDBException {
            boolean isFreed = false;
            try {
                if (!hasSpaceFor(bytes)) return false;
                boolean isInView = oldestView() < db.getLatestSequenceNumber();
                compaction.run();
                isFreed = !isInView;
                return true;
            } finally {
                hasGarbage |= !isFreed;
                if (!isFreed) isRequested = true;
            }
        }

        /** The stored size of a key range, widened to cover every SST file that it overlaps. */
        private long bytesOfFilesAround(GarbageScan.Usage range) {
            byte[] from = range.from();
            byte[] to = range.to();
            for (SstFileMetaData file : filesOverlapping(range).toList()) {
                if (isBefore(file.smallestKey(), from)) from = file.smallestKey();
                if (isBefore(to, file.largestKey())) to = file.largestKey();
            }
            return scan.storedBytes(from, to);
        }

        /** An upper bound on the bytes of a range that an old RocksDB snapshot keeps. */
        private long pinnedBytes(GarbageScan.Usage range) throws RocksDBException {
            if (awaitedSequence == 0) return 0;
            long oldest = oldestView();
            return filesOverlapping(range)
                    .filter(file -> file.smallestSeqno() <= oldest)
                    .mapToLong(SstFileMetaData::size)
                    .sum();
        }

        private Stream<SstFileMetaData> filesOverlapping(GarbageScan.Usage range) {
            return files().filter(file ->
                    !isBefore(file.largestKey(), range.from())
                            && !isBefore(range.to(), file.smallestKey()));
        }

        private Stream<SstFileMetaData> files() {
            return db.getColumnFamilyMetaData(handle).levels().stream()
                    .flatMap(level -> level.files().stream());
        }
    }

    private static boolean isBefore(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) < 0;
    }

    /** The oldest open RocksDB snapshot's sequence number; the highest possible value if none. */
    private long oldestView() throws RocksDBException {
        long oldest = db.getLongProperty("rocksdb.oldest-snapshot-sequence");
        return oldest > 0 ? oldest : Long.MAX_VALUE;
    }

    /**
     * Whether the disk has room to rewrite this many bytes. While a RocksDB snapshot is open, all
     * the bytes must fit at once, because the snapshot's iterator keeps the old files on disk.
     */
    private boolean hasSpaceFor(long bytes) throws RocksDBException {
        boolean hasViews = db.getLongProperty("rocksdb.num-snapshots") > 0;
        long needed = hasViews ? bytes : Math.min(bytes, STEP_BYTES_MAX);
        return freeBytes() > needed + FREE_BYTES_MIN;
    }

    /** Merges small files in the families that have one more after each flush. True if it did. */
    private boolean mergeSmallFiles() throws RocksDBException {
        for (FamilyPasses of : families) {
            if (of.family == ColumnFamily.VALUES && new BlobFiles(db, of.handle).areTooMany())
                of.isRequested = true;
            if (of.isAppendOnly() && mergeSmallFiles(of)) return true;
        }
        return false;
    }

    /**
     * Merges some small SST files if there are too many. Picks the files whose key ranges are
     * closest together, because the merge also rewrites all data between those ranges. Returns
     * whether the number of small files fell.
     */
    private boolean mergeSmallFiles(FamilyPasses of) throws RocksDBException {
        List<SstFileMetaData> small = smallFiles(of);
        if (small.size() <= SMALL_FILES_MAX) return false;
        List<SstFileMetaData> closest =
                small.stream()
                        .gather(Gatherers.windowFixed(MERGED_FILES))
                        .filter(files -> files.size() == MERGED_FILES)
                        .min(Comparator.comparingLong(files -> bytesSpannedBy(of, files)))
                        .orElseThrow();
        if (isShortOfSpace() || !hasSpaceFor(bytesSpannedBy(of, closest))) return false;
        db.compactRange(
                of.handle,
                closest.getFirst().smallestKey(),
                closest.getLast().largestKey(),
                options);
        return smallFiles(of).size() < small.size();
    }

    private static long bytesSpannedBy(FamilyPasses of, List<SstFileMetaData> files) {
        return of.scan.storedBytes(files.getFirst().smallestKey(), files.getLast().largestKey());
    }

    private static List<SstFileMetaData> smallFiles(FamilyPasses of) {
        return of.files()
                .filter(file -> file.size() <= SMALL_FILE_BYTES_MAX)
                .sorted(Comparator.comparing(SstFileMetaData::smallestKey, Arrays::compareUnsigned))
                .toList();
    }

    /** Cancels the work, so that the store can close. Any thread may call it. */
    synchronized void cancel() {
        if (options.isOwningHandle()) options.setCanceled(true);
    }

    @Override
    public synchronized void close() {
        options.close();
    }
}
