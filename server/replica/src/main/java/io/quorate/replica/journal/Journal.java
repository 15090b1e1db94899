package io.quorate.replica.journal;

import io.quorate.core.InvariantViolation;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.engine.SkippedEntries;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;

/**
 * The write-ahead log (WAL) that all groups of a node share. It appends records to segment files in
 * batches, and makes each batch durable with one fsync. Owned by one thread, except for {@link
 * #allocator}.
 *
 * <p>A failed write or fsync is fatal: the content of the disk is then unknown, so every later call
 * fails too, and the process must exit. {@link DiskFullException} is not fatal. It comes only from
 * allocating a segment, nothing is lost, and the caller may retry the write.
 */
public final class Journal implements AutoCloseable {

    private final Disk disk;
    private final JournalLimits limits;
    private final long identity;
    private final JournalIndex groups;
    private final Segments segments;
    private final List<String> holes;
    private final List<String> warnings;
    private final EntryReader reader = new EntryReader();
    private final BatchEncoder encoder;
    private final BatchEncoder ownEncoder;
    private final SegmentAllocator ownAllocator;

    private Segment current;
    private SpareSegment spare;
    private long sequence;
    private int crc;
    private boolean isSynced = true;
    private boolean hasFailed;

    private Journal(Disk disk, JournalLimits limits, JournalRecovery.Found found) {
        this.disk = disk;
        this.limits = limits;
        this.identity = found.identity();
        this.groups = found.groups();
        this.segments = new Segments(found.segments(), limits.segmentBytes());
        this.holes = found.holes();
        this.warnings = found.warnings();
        this.sequence = found.sequence();
        this.crc = found.crc();
        this.encoder = new BatchEncoder(limits.batchBytesMax());
        this.ownEncoder = new BatchEncoder(limits.segmentBytes() / 2);
        this.ownAllocator =
                new SegmentAllocator(disk, limits.segmentBytes(), JournalFormat.tempName("next"));
    }

    /** Opens the journal in a directory, or creates one if there is none. */
    public static Journal open(Disk disk, JournalLimits limits)
            throws IOException, JournalCorruptException, JournalVersionException {
        return open(disk, limits, new ExpectedJournal.MayBeMissing());
    }

    /**
     * Opens and verifies the journal in a directory, or creates one if that is allowed. A hole
     * (lost batches before intact ones) does not prevent opening.
     *
     * @throws JournalCorruptException if a power cut cannot explain the corruption; nothing was
     *     changed
     * @throws JournalVersionException if a later release wrote it; nothing was changed
     * @throws IOException if the disk fails
     */
    public static Journal open(Disk disk, JournalLimits limits, ExpectedJournal expected)
            throws IOException, JournalCorruptException, JournalVersionException {
        return open(
                disk,
                limits,
                JournalRecovery.run(disk, expected, JournalRecovery.DamagedEnd.REFUSED));
    }

    /**
     * Like {@link #open}, but several damaged batches at the very end count as a hole. Nothing then
     * bounds the rounds that they have promised, so this is only for a node without peers.
     */
    public static Journal openWithDamagedEnd(
            Disk disk, JournalLimits limits, ExpectedJournal expected)
            throws IOException, JournalCorruptException, JournalVersionException {
        return open(
                disk, limits, JournalRecovery.run(disk, expected, JournalRecovery.DamagedEnd.HOLE));
    }

    private static Journal open(Disk disk, JournalLimits limits, JournalRecovery.Found found)
            throws IOException {
        var journal = new Journal(disk, limits, found);
        if (found.segments().isEmpty()) journal.roll();
        else journal.current = found.segments().getLast();
        return journal;
    }

    /** Whether {@link #open} deletes the file with this name, as one that was not yet in use. */
    public static boolean isTemporary(String file) {
        return JournalFormat.isTempName(file);
    }

    /** A random number that identifies the journal. */
    public long identity() {
        return identity;
    }

    /** Describes the holes (lost batches) that recovery found, with their file positions. */
    public List<String> holes() {
        return holes;
    }

    /** Describes what recovery has repaired by itself: a torn tail, or a segment's header. */
    public List<String> warnings() {
        return warnings;
    }

    /**
     * Registers the groups that the node hosts, and removes deleted ones. Call this before {@link
     * #recovered}. If the journal has lost batches, every group then learns of the loss, even a
     * group whose records were all lost.
     *
     * @param roster the node's stored list of groups
     * @throws JournalCorruptException if the journal has a group that is newer than that list
     */
    public void registerGroups(Roster roster) throws JournalCorruptException {
        groups.registerGroups(roster);
    }

    /** The numbers of all logs. */
    public List<GroupId> logs() {
        return List.copyOf(groups.all().keySet());
    }

    /** Fails if a group has lost records. Call it when no other member could resend them. */
    public void requireNoHole(GroupId group) throws JournalCorruptException {
        if (groups.holeAfterSequence().isPresent() || groups.peek(group).hole.isPresent())
            throw JournalCorruptException.beyondRepair(holes);
    }

    /**
     * Returns the state with which a group's consensus engine restarts.
     *
     * <p>If the journal is new, this method writes a first record after all groups are recovered. A
     * later start that finds an empty journal but a non-empty state machine then knows that data
     * was lost.
     *
     * <p>If batches in the middle of the journal are lost, this method starts a new segment. That
     * segment continues from the last batch before the loss.
     *
     * @param base the last entry that the group's state machine has durably applied
     * @throws JournalCorruptException if entries above the base may be missing
     */
    public RecoveredState recovered(GroupId group, LogId base)
            throws IOException, JournalCorruptException {
        GroupIndex log = groups.of(group);
        boolean isBlank = groups.isBlank();
        if (isBlank && base.index() > 0) throw JournalCorruptException.lost(group, base);
        if (log.released() > base.index()) {
            throw JournalCorruptException.gapAfterState(group, log.released(), base);
        }
        if (groups.holeAfterSequence().isPresent()) roll();
        boolean follows = log.released() == base.index() || reader.holds(group, log, base);
        long share = RecoveredTail.BYTES_MAX / groups.all().size();
        RecoveredTail tail = RecoveredTail.read(reader, group, log, base.index() + 1, share);
        var firstRecord =
                new GroupAppend(GroupId.FIRST, List.of(new JournalRecord.Promised(HardState.NONE)));
        if (isBlank && groups.markVerified(group)) write(List.of(firstRecord));
        SkippedEntries skipped =
                follows || log.learned().isPresent() ? tail.skipped() : SkippedEntries.NOTHING;
        return new RecoveredState(
                log.promise(),
                base,
                Members.NONE,
                skipped,
                tail.entries(),
                follows,
                log.hole,
                log.acceptances());
    }

    /** Appends the records of these groups, and fsyncs them. */
    public void write(List<GroupAppend> appends) throws IOException {
        for (GroupAppend append : appends) requireMayTruncate(append.group(), append.records());
        stage(appends);
        sync();
    }

    /**
     * Appends records without an fsync; {@link #sync} makes them durable. If they exceed one batch,
     * they are split between records, and each batch is fsynced before the next is written.
     *
     * @throws DiskFullException if there is no space for another segment; the caller may retry
     *     later
     */
    public void stage(List<GroupAppend> appends) throws IOException {
        requireNotFailed();
        encoder.begin();
        for (GroupAppend append : appends) {
            for (JournalRecord record : append.records()) stage(append.group(), record);
        }
        if (!encoder.isEmpty()) writeBatch(encoder);
    }

    private void stage(GroupId group, JournalRecord record) throws IOException {
        if (record instanceof JournalRecord.Written(List<Entry> entries)) {
            for (Entry entry : entries) {
                ensureBatchCapacity(JournalFormat.entryBytes(entry));
                encoder.entry(group, entry);
            }
        } else {
            ensureBatchCapacity((int) JournalFormat.recordsBytes(record));
            encoder.record(group, record);
        }
    }

    /**
     * Checks that these records do not truncate entries that the replica has applied and released
     * for deletion. Call this method when the records arrive, not when they are written. Records
     * may wait for disk space, and meanwhile the replica may apply more entries. A check at write
     * time could then reject records that were valid on arrival.
     */
    public void requireMayTruncate(GroupId group, List<JournalRecord> records) {
        groups.of(group).requireMayTruncate(group, records);
    }

    private void ensureBatchCapacity(int recordBytes) throws IOException {
        if (encoder.fits(recordBytes)) return;
        writeBatch(encoder);
        encoder.begin();
        InvariantViolation.require(
                encoder.fits(recordBytes),
                "a record of %s bytes, and a batch has at most %s",
                recordBytes,
                limits.batchBytesMax());
    }

    private void writeBatch(BatchEncoder batch) throws IOException {
        sync();
        if (!fits(batch.bytes() + limits.reserveBytes())) roll();
        try {
            append(current, batch);
        } catch (IOException e) {
            throw failed(e);
        }
        isSynced = false;
    }

    private boolean fits(long bytes) {
        return bytes + JournalFormat.CLOSED_BYTES <= current.bytes - current.end;
    }

    /** Appends a batch to a segment, and adds it to the index. */
    private void append(Segment segment, BatchEncoder batch) throws IOException {
        int recordsTo = segment.end + batch.recordsEnd();
        int at = segment.end;
        int end = at + batch.bytes();
        BatchEncoder.Sealed sealed =
                batch.seal(sequence + 1, segment.batchIdentity, crc, groups.highestRound());
        segment.file.write(at, batch.withZeros(padding(segment, at, end)));
        int from = at + JournalFormat.BATCH_HEADER_BYTES;
        ByteBuffer buffer = sealed.bytes();
        segment.end = end;
        sequence++;
        crc = sealed.crc();
        groups.promisedUpTo(sealed.round());
        try {
            groups.replay(segment, at, buffer, JournalFormat.BATCH_HEADER_BYTES, from, recordsTo);
        } catch (JournalCorruptException e) {
            throw new InvariantViolation("a batch that was just made makes no sense", e);
        }
    }

    /**
     * The number of zeros that extend a write to the end of its last page. The operating system
     * would otherwise read that page from the disk first, unless it is cached. A page that the
     * previous batch has begun is cached, so a write within it needs no zeros.
     */
    private int padding(Segment segment, int from, int to) {
        int zeros = Math.floorMod(-to, limits.pageBytes());
        boolean beginsPage = to + zeros - limits.pageBytes() >= from;
        return beginsPage ? Math.min(zeros, segment.bytes - to) : 0;
    }

    /** Makes the staged records durable, by an fsync. */
    public void sync() throws IOException {
        requireNotFailed();
        if (isSynced) return;
        try {
            current.file.sync();
        } catch (IOException e) {
            throw failed(e);
        }
        isSynced = true;
    }

    /**
     * Starts the next segment. First its header and first batch are fsynced. Then the file is
     * renamed into the journal. Only after that is the old segment marked as full.
     */
    private void roll() throws IOException {
        SpareSegment next = takeNextFile();
        try {
            long number = current == null ? 1 : current.number + 1;
            String name = JournalFormat.segmentName(number);
            var header = new SegmentHeader(identity, number, next.bytes(), next.isReused());
            var segment = new Segment(name, next.file(), header);
            next.file().write(0, header.encode());
            append(segment, groups.encodeCheckpoint(ownEncoder, segments.oldest()));
            next.file().sync();
            disk.rename(next.name(), name);
            disk.syncDirectory();
            if (current != null) {
                current.file.write(
                        current.end, SegmentEndMarker.encode(current.batchIdentity, number));
                current.file.sync();
            }
            segments.add(segment);
            current = segment;
        } catch (IOException e) {
            throw failed(e);
        }
        deleteUnusedSegments();
    }

    /** Prefers a released segment's file, since the preallocated one would have to be replaced. */
    private SpareSegment takeNextFile() throws IOException {
        if (segments.hasSpare()) return segments.takeSpare();
        SpareSegment next = spare != null ? spare : ownAllocator.prepare();
        spare = null;
        return next;
    }

    /**
     * Sets how many files of released segments are kept for reuse, and deletes those above that
     * number. The limit is 0 at first, because earlier releases cannot read a reused file. Returns
     * whether it deleted a file.
     */
    boolean limitSpares(int count) throws IOException {
        try {
            return segments.limitSpares(count, disk);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /**
     * Releases a group's entries up to an index, which the state machine must have durably applied.
     * Deletes old segments without needed entries. An index lower than before has no effect.
     */
    public void release(GroupId group, long index) throws IOException {
        requireNotFailed();
        groups.of(group).release(index);
        deleteUnusedSegments();
    }

    /**
     * Drops all records of a deleted group. A restart finds them again, so {@link #registerGroups}
     * then drops them once more.
     */
    public void removeGroup(GroupId group) throws IOException {
        requireNotFailed();
        groups.removeGroup(group);
        deleteUnusedSegments();
    }

    /**
     * Deletes old segments that no group needs. While a group has not recovered from lost batches,
     * all segments are kept, because they may hold the only copy of some entries.
     */
    void deleteUnusedSegments() throws IOException {
        long oldest = segments.oldestInUse();
        if (segments.oldest() == oldest || !groups.isComplete()) return;
        sync();
        BatchEncoder checkpoint = groups.encodeCheckpoint(ownEncoder, oldest);
        if (!fits(checkpoint.bytes())) return;
        try {
            append(current, checkpoint);
            current.file.sync();
            segments.deleteBefore(oldest, disk);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** The number of the segment that takes new batches. */
    long currentSegment() {
        return current.number;
    }

    SortedMap<GroupId, SegmentBacklog> backlogs() {
        return segments.backlogs(groups);
    }

    /**
     * Reads a group's consecutive entries, starting at index {@code from}.
     *
     * @param to the last index to read
     * @param bytesMax the limit on their total {@link Entry#bytes}; a single entry may exceed it
     * @return an empty list if the journal does not hold the entry at {@code from}
     * @throws JournalCorruptException if entries that were correct before are corrupt now
     */
    public List<Entry> read(GroupId group, long from, long to, int bytesMax)
            throws IOException, JournalCorruptException {
        requireNotFailed();
        return reader.read(group, groups.peek(group), from, to, bytesMax);
    }

    /** The index of a group's first stored entry, or one past the last if there is none. */
    public long firstIndex(GroupId group) {
        return groups.peek(group).firstIndex();
    }

    /** The last index that a group has released. Its state machine has durably applied that. */
    public long releasedIndex(GroupId group) {
        return groups.peek(group).released();
    }

    /** The index of a group's last stored entry, or if none is stored, its last compacted index. */
    public long lastIndex(GroupId group) {
        return groups.peek(group).lastIndex();
    }

    /** The size of the segments on disk. */
    public long bytes() {
        return segments.bytes();
    }

    public JournalLimits limits() {
        return limits;
    }

    /** Returns an allocator of spare segments for {@link #offer}. Any thread may use it. */
    public SegmentAllocator allocator() {
        return new SegmentAllocator(disk, limits.segmentBytes(), JournalFormat.tempName("ahead"));
    }

    /** Gives the journal a preallocated file to use as its next segment. */
    public void offer(SpareSegment prepared) {
        InvariantViolation.require(spare == null, "the journal has a spare segment already");
        spare = prepared;
    }

    /** Whether a preallocated file waits to be used. */
    public boolean hasSpare() {
        return spare != null;
    }

    /** Whether records of this size can be written without preparing a segment first. */
    public boolean hasSpaceFor(long recordsBytes) {
        return spare != null
                || segments.hasSpare()
                || fits(recordsBytes + JournalFormat.BATCH_OVERHEAD_BYTES + limits.reserveBytes());
    }

    private IOException failed(IOException e) {
        hasFailed = true;
        return e;
    }

    private void requireNotFailed() throws IOException {
        if (hasFailed) throw new IOException("the journal failed before and is not to be used");
    }

    /** Closes the files. Staged records that were not synced may be lost. */
    @Override
    public void close() throws IOException {
        hasFailed = true;
        segments.close();
        if (spare != null) spare.file().close();
    }
}
