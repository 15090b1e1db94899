package io.quorate.replica.journal;

import io.quorate.core.InvariantViolation;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Durable;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Promise;
import io.quorate.core.engine.Recovered;
import io.quorate.core.engine.Skipped;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;

/**
 * The write-ahead log (WAL) that all groups of a node share. Owned by one thread, except for {@link #spares}.
 *
 * <p>A failed write or fsync is final. The content of the disk is then unknown, so every later call
 * fails too, and the process must end. {@link DiskFull} is no such failure. Only the preparation of
 * a segment reports it, nothing is lost, and the caller may try the same write again.
 */
public final class Journal implements AutoCloseable {

    private final Disk disk;
    private final JournalLimits limits;
    private final long identity;
    private final Groups groups;
    private final Segments segments;
    private final List<String> holes;
    private final EntryReader reader;
    private final BatchEncoder encoder;
    private final BatchEncoder ownEncoder;
    private final Spares ownSpares;

    private Segment current;
    private Spare spare;
    private long sequence;
    private int crc;
    private boolean isForced = true;
    private boolean hasFailed;

    private Journal(Disk disk, JournalLimits limits, Recovery.Found found) {
        this.disk = disk;
        this.limits = limits;
        this.identity = found.identity();
        this.groups = found.groups();
        this.segments = new Segments(found.segments());
        this.holes = found.holes();
        this.sequence = found.sequence();
        this.crc = found.crc();
        this.reader = new EntryReader(identity);
        this.encoder = new BatchEncoder(limits.batchBytesMax());
        this.ownEncoder = new BatchEncoder(limits.segmentBytes() / 2);
        this.ownSpares = new Spares(disk, limits.segmentBytes(), Layout.leftoverName("next"));
    }

    /** Opens the journal of a directory, or begins one. Nothing is expected of it. */
    public static Journal open(Disk disk, JournalLimits limits)
            throws IOException, JournalDamaged, JournalNewer {
        return open(disk, limits, new Expected.Anything());
    }

    /**
     * Opens the journal of a directory, or begins one if that is allowed, and checks everything in
     * it. Lost batches before intact ones are no reason to refuse it.
     *
     * @throws JournalDamaged if a power cut cannot explain the corruption; nothing was changed
     * @throws JournalNewer if a later release wrote it; nothing was changed
     * @throws IOException if the disk fails
     */
    public static Journal open(Disk disk, JournalLimits limits, Expected expected)
            throws IOException, JournalDamaged, JournalNewer {
        Recovery.Found found = Recovery.run(disk, expected);
        boolean isNew = found.segments().isEmpty();
        if (isNew) {
            var none = new Groups();
            found = new Recovery.Found(disk.newIdentity(), List.of(), none, 0, 0, List.of());
        }
        var journal = new Journal(disk, limits, found);
        if (isNew) journal.roll();
        else journal.current = found.segments().getLast();
        return journal;
    }

    /** A random number that identifies the journal. */
    public long identity() {
        return identity;
    }

    /** The lost parts, with their positions. */
    public List<String> holes() {
        return holes;
    }

    /**
     * Says which groups the node holds, before the first is {@link #recovered}. A hole then counts
     * for all of them, even if it has taken all records of one. Ended groups are removed.
     *
     * @throws JournalDamaged if the journal has a group that is newer than the roster
     */
    public void enroll(Directory roster) throws JournalDamaged {
        groups.enroll(roster);
    }

    /**
     * Refuses a journal that lost something, for a node to which no other can send it again.
     *
     * @throws JournalDamaged if the journal lost something
     */
    public void refuseHole() throws JournalDamaged {
        if (groups.isWhole()) return;
        throw JournalDamaged.beyondRepair(holes);
    }

    /**
     * The data with which an engine restarts. After the last group, this writes to a new journal,
     * so that an empty one beside a state machine with entries can be recognized as lost. If
     * batches were lost, the journal continues in a new segment from where the logs were before
     * them.
     *
     * @param base the last entry that the group's state machine has durably applied
     * @throws JournalDamaged if entries above the base may be missing
     */
    public Recovered recovered(GroupId group, LogId base) throws IOException, JournalDamaged {
        GroupLog log = groups.of(group);
        boolean isBlank = groups.isBlank();
        if (isBlank && base.index() > 0) throw JournalDamaged.lost(group, base);
        if (log.released() > base.index()) {
            throw JournalDamaged.beginsBehind(group, log.released(), base);
        }
        if (groups.brokenBehind().isPresent()) roll();
        boolean follows = log.released() == base.index() || reader.holds(group, log, base);
        long share = Tail.BYTES_MAX / groups.all().size();
        Tail tail = Tail.read(reader, group, log, base.index() + 1, share);
        var firstWord = new Append(GroupId.FIRST, List.of(new Durable.Promised(Promise.NONE)));
        if (isBlank && groups.fits(group)) write(List.of(firstWord));
        return new Recovered(log.promise(), base, tail.entries(), follows)
                .with(log.acceptances())
                .behind(follows || log.learned().isPresent() ? tail.skipped() : Skipped.NOTHING)
                .withHole(log.hole());
    }

    /** Writes the records of these groups, and makes them durable. */
    public void write(List<Append> appends) throws IOException {
        for (Append append : appends) requireMayCut(append.group(), append.records());
        stage(appends);
        force();
    }

    /**
     * Writes records, as one batch if they fit. {@link #force} makes them durable. If they do not
     * fit, they are split between records, and each part is durable before the next is written.
     *
     * @throws DiskFull if there is no space for another segment; the same may be staged again later
     */
    public void stage(List<Append> appends) throws IOException {
        refuseAfterFailure();
        encoder.begin();
        for (Append append : appends) {
            for (Durable record : append.records()) stage(append.group(), record);
        }
        if (!encoder.isEmpty()) writeBatch(encoder);
    }

    private void stage(GroupId group, Durable record) throws IOException {
        switch (record) {
            case Durable.Written(List<Entry> entries) -> {
                for (Entry entry : entries) {
                    makeRoomFor(Layout.entryBytes(entry));
                    encoder.entry(group, entry);
                }
                return;
            }
            case Durable.Truncated _,
                    Durable.Rebased _,
                    Durable.Promised _,
                    Durable.Mended _,
                    Durable.Reaccepted _,
                    Durable.Learned _,
                    Durable.Committed _,
                    Durable.Superseded _ -> {}
        }
        makeRoomFor((int) Layout.recordsBytes(record));
        encoder.record(group, record);
    }

    /**
     * Checks that an engine never truncates entries that its state machine has applied. Call it in the
     * order in which records and releases arrive, because records that wait for space are staged
     * after later releases.
     */
    public void requireMayCut(GroupId group, List<Durable> records) {
        groups.of(group).requireMayCut(group, records);
    }

    private void makeRoomFor(int recordBytes) throws IOException {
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
        force();
        if (!fits(batch.bytes() + limits.reserveBytes())) roll();
        try {
            append(current, batch);
        } catch (IOException e) {
            throw failed(e);
        }
        isForced = false;
    }

    private boolean fits(long bytes) {
        return bytes + Layout.CLOSED_BYTES <= current.bytes - current.end;
    }

    /** Appends a batch to a segment, and adds it to the index. */
    private void append(Segment segment, BatchEncoder batch) throws IOException {
        int recordsTo = segment.end + batch.recordsEnd();
        BatchEncoder.Sealed sealed = batch.seal(sequence + 1, identity, crc, groups.highestRound());
        segment.file.write(segment.end, sealed.bytes());
        int at = segment.end;
        int from = at + Layout.BATCH_HEADER_BYTES;
        ByteBuffer buffer = sealed.bytes();
        segment.end += buffer.limit();
        sequence++;
        crc = sealed.crc();
        groups.promisedUpTo(sealed.round());
        try {
            groups.replay(segment, at, buffer, Layout.BATCH_HEADER_BYTES, from, recordsTo);
        } catch (JournalDamaged e) {
            throw new InvariantViolation("a batch that was just made makes no sense", e);
        }
    }

    /** Makes the staged records durable. */
    public void force() throws IOException {
        refuseAfterFailure();
        if (isForced) return;
        try {
            current.file.force();
        } catch (IOException e) {
            throw failed(e);
        }
        isForced = true;
    }

    /**
     * Begins the next segment. It gets its name, and thereby becomes part of the journal, only when
     * its header and its first batch are durable. Only then is the old one marked as full.
     */
    private void roll() throws IOException {
        Spare next = spare != null ? spare : ownSpares.prepare();
        spare = null;
        try {
            long number = current == null ? 1 : current.number + 1;
            String name = Layout.segmentName(number);
            var segment = new Segment(number, name, next.file, next.bytes);
            next.file.write(0, new SegmentHeader(identity, number, next.bytes).encode());
            append(segment, groups.lastWords(ownEncoder, segments.oldest()));
            next.file.force();
            disk.rename(next.name, name);
            disk.forceDirectory();
            if (current != null) {
                current.file.write(current.end, ClosedMark.encode(identity, number));
                current.file.force();
            }
            segments.add(segment);
            current = segment;
        } catch (IOException e) {
            throw failed(e);
        }
        deleteWhatIsNotNeeded();
    }

    /**
     * Releases a group's entries up to an index. Old segments without needed entries are deleted.
     *
     * @param index at most the last that the state machine has durably applied; a lower one than
     *     before has no effect
     */
    public void release(GroupId group, long index) throws IOException {
        refuseAfterFailure();
        groups.of(group).release(index);
        deleteWhatIsNotNeeded();
    }

    /** Drops all that an ended group has written. After a restart, {@link #enroll} does that. */
    public void forget(GroupId group) throws IOException {
        refuseAfterFailure();
        groups.forget(group);
        deleteWhatIsNotNeeded();
    }

    /** After a loss, all segments are needed, because no copy may exist elsewhere. */
    void deleteWhatIsNotNeeded() throws IOException {
        long oldest = segments.oldestInUse();
        if (segments.oldest() == oldest || !groups.isWhole()) return;
        force();
        BatchEncoder words = groups.lastWords(ownEncoder, oldest);
        if (!fits(words.bytes())) return;
        try {
            append(current, words);
            current.file.force();
            segments.deleteBefore(oldest, disk);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** The number of the segment that takes new batches. */
    long currentSegment() {
        return current.number;
    }

    SortedMap<GroupId, Backlog> backlogs() {
        return segments.backlogs(groups);
    }

    /**
     * Reads a group's entries, contiguous from the first one.
     *
     * @param to the last index to read
     * @param bytesMax by {@link Entry#bytes}; a single entry may be larger
     * @return none if the first entry is not held
     * @throws JournalDamaged if entries that were correct before are corrupt now
     */
    public List<Entry> read(GroupId group, long from, long to, int bytesMax)
            throws IOException, JournalDamaged {
        refuseAfterFailure();
        return reader.readWithoutGap(group, groups.peek(group), from, to, bytesMax);
    }

    /** The first held index, or one past the last if there is none. */
    public long firstIndex(GroupId group) {
        return groups.peek(group).firstIndex();
    }

    /** The last held index, or the last released one if there is none. */
    public long lastIndex(GroupId group) {
        return groups.peek(group).lastIndex();
    }

    /** The size of the segments on disk. */
    public long bytes() {
        return segments.bytes();
    }

    /** The limits of this journal. */
    public JournalLimits limits() {
        return limits;
    }

    /** Prepares segments for {@link #offer}. Any thread may use it. */
    public Spares spares() {
        return new Spares(disk, limits.segmentBytes(), Layout.leftoverName("ahead"));
    }

    /** Gives the journal a prepared segment. */
    public void offer(Spare prepared) {
        InvariantViolation.require(spare == null, "the journal has a spare segment already");
        spare = prepared;
    }

    /** Whether a prepared segment waits to be used. */
    public boolean hasSpare() {
        return spare != null;
    }

    /** Whether records of this size can be written without preparing a segment first. */
    public boolean hasRoomFor(long recordsBytes) {
        return spare != null
                || fits(recordsBytes + Layout.BATCH_OVERHEAD_BYTES + limits.reserveBytes());
    }

    private IOException failed(IOException e) {
        hasFailed = true;
        return e;
    }

    private void refuseAfterFailure() throws IOException {
        if (hasFailed) throw new IOException("the journal failed before and is not to be used");
    }

    /** Closes the files. Staged records that were not synced may be lost. */
    @Override
    public void close() throws IOException {
        hasFailed = true;
        segments.close();
        if (spare != null) spare.file.close();
    }
}
