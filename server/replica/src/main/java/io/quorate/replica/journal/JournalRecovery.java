package io.quorate.replica.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Crash recovery of the journal (write-ahead log): tells a torn write from corruption. It first
 * verifies everything without changing anything, and then cleans up. Each clean-up step can be
 * interrupted and repeated.
 *
 * <p>A power cut can leave half-allocated files, half-deleted old segments, and a bad last batch in
 * the last segment (at most one batch is not yet fsynced). Any other damage is corruption, and
 * fails the recovery. The one exception is lost batches that are followed by an intact batch. Each
 * group's log is then cut off before the lost batches. The intact batch records the highest term or
 * ballot in which the node may have voted.
 */
final class JournalRecovery {

    /**
     * What recovery found in the journal.
     *
     * @param segments the segments in order; new batches go to the last. Empty for a new journal
     * @param sequence the sequence number of the last batch
     * @param crc the checksum of the last batch
     * @param holes a description of each lost part of the journal, with its position
     * @param warnings a description of each damage that needs no repair from other members
     */
    record Found(
            long identity,
            List<Segment> segments,
            JournalIndex groups,
            long sequence,
            int crc,
            List<String> holes,
            List<String> warnings) {}

    /** What to make of several damaged batches at the very end of the journal. */
    enum DamagedEnd {
        REFUSED,
        HOLE
    }

    /** The limit on how many corrupt spots are reported. A disk with more is unusable anyway. */
    private static final int HOLES_LISTED_MAX = 16;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(32 << 10);

    private final Disk disk;
    private final ExpectedJournal expected;
    private final DamagedEnd damagedEnd;
    private final List<String> warnings = new ArrayList<>();
    private final List<Segment> segments = new ArrayList<>();
    private final List<String> tempFiles = new ArrayList<>();
    private final List<String> holes = new ArrayList<>();
    private final BatchReader reader = new BatchReader();
    private JournalIndex groups = new JournalIndex();

    private long identity;
    private long sequence;
    private int crc;
    private int lastBatchAt;

    /** The end offset of the torn tail: the bytes after the last intact batch to be zeroed. */
    private int tornTo;

    private JournalRecovery(Disk disk, ExpectedJournal expected, DamagedEnd damagedEnd) {
        this.damagedEnd = damagedEnd;
        this.disk = disk;
        this.expected = expected;
    }

    /**
     * Reads and verifies the journal, and cleans up what a crash left behind.
     *
     * @throws JournalCorruptException if a power cut cannot explain the corruption; nothing was
     *     changed
     * @throws JournalVersionException if a later release wrote the journal; nothing was changed
     */
    static Found run(Disk disk, ExpectedJournal expected, DamagedEnd damagedEnd)
            throws IOException, JournalCorruptException, JournalVersionException {
        var recovery = new JournalRecovery(disk, expected, damagedEnd);
        try {
            return recovery.find();
        } catch (IOException | JournalCorruptException | JournalVersionException e) {
            for (Segment segment : recovery.segments) segment.file.close();
            throw e;
        }
    }

    private Found find() throws IOException, JournalCorruptException, JournalVersionException {
        open(names());
        refuseUnexpected();
        read(segments);
        refuseLostOldest();
        readNeededSegments();
        cleanUp();
        if (segments.isEmpty()) identity = disk.newIdentity();
        return new Found(
                identity,
                segments,
                groups,
                sequence,
                crc,
                List.copyOf(holes),
                List.copyOf(warnings));
    }

    /**
     * Replays only the segments that are still needed; the first starts with a checkpoint. Leftover
     * older segments are ignored, because they may be corrupt or incomplete.
     */
    private void readNeededSegments() throws IOException, JournalCorruptException {
        long oldest = groups.oldestSegment();
        List<Segment> needed = segments.stream().filter(each -> each.number >= oldest).toList();
        if (needed.size() < segments.size()) read(needed);
    }

    private void refuseUnexpected() throws JournalCorruptException {
        switch (expected) {
            case ExpectedJournal.MayBeMissing _ -> {}
            case ExpectedJournal.MustExist _ -> {
                if (segments.isEmpty()) throw JournalCorruptException.missing();
            }
            case ExpectedJournal.WithIdentity(long its) -> {
                if (segments.isEmpty()) throw JournalCorruptException.missing();
                if (identity != its) throw JournalCorruptException.wrongIdentity(identity, its);
            }
        }
    }

    private void read(List<Segment> from) throws IOException, JournalCorruptException {
        groups = new JournalIndex();
        holes.clear();
        sequence = 0;
        for (Segment segment : from) readBatches(segment, segment == from.getFirst());
        if (!from.isEmpty()) checkEnd(from.getLast());
    }

    private void checkEnd(Segment last) throws IOException, JournalCorruptException {
        try {
            requireOnlyTornTail(last);
        } catch (JournalCorruptException corrupt) {
            if (damagedEnd == DamagedEnd.REFUSED) throw corrupt;
            // The damage stays in the file, and the next batch skips a number. So every start finds
            // the hole again.
            tornTo = last.end;
            groups.markHole(sequence++);
            holes.add(corrupt.damage());
        }
    }

    private SortedMap<Long, String> names() throws IOException, JournalCorruptException {
        var names = new TreeMap<Long, String>();
        for (Disk.Name name : disk.list()) {
            Optional<Long> number = JournalFormat.segmentNumber(name.name());
            if (number.isPresent()) {
                if (!name.isFile()) {
                    throw JournalCorruptException.at(name.name(), 0, "this is not a plain file");
                }
                names.put(number.get(), name.name());
            } else if (JournalFormat.isTempName(name.name()) && name.isFile()) {
                tempFiles.add(name.name());
            }
        }
        return names;
    }

    private void open(SortedMap<Long, String> names)
            throws IOException, JournalCorruptException, JournalVersionException {
        for (Map.Entry<Long, String> entry : names.entrySet()) {
            long number = entry.getKey();
            String name = entry.getValue();
            DiskFile file = disk.open(name);
            // Register the file with size 0 for now: the real size is in the header.
            segments.add(new Segment(name, file, new SegmentHeader(0, number, 0, false)));
            SegmentHeader header = header(file, name, number);
            segments.set(segments.size() - 1, new Segment(name, file, header));
            if (segments.size() == 1) identity = header.identity();
            if (header.identity() != identity) {
                throw JournalCorruptException.at(name, 0, "the segment belongs to another journal");
            }
            if (number != names.firstKey() + segments.size() - 1) {
                String missing = JournalFormat.segmentName(number - 1);
                throw JournalCorruptException.at(missing, 0, "the segment is missing");
            }
        }
    }

    /**
     * Reads a segment's header. A damaged one is inferred, if the node knows the identity of its
     * journal, and the file has an intact batch with that identity.
     */
    private SegmentHeader header(DiskFile file, String name, long number)
            throws IOException, JournalCorruptException, JournalVersionException {
        if (expected instanceof ExpectedJournal.WithIdentity(long its)
                && SegmentHeader.isDamaged(file)) {
            for (boolean isReused : List.of(true, false)) {
                var header = new SegmentHeader(its, number, (int) file.size(), isReused);
                var segment = new Segment(name, file, header);
                reader.open(segment);
                if (nextBatch(segment, JournalFormat.SEGMENT_HEADER_BYTES) == segment.bytes)
                    continue;
                warnings.add(
                        "journal file "
                                + name
                                + ", offset 0: the header is damaged, and was inferred");
                return header;
            }
        }
        return SegmentHeader.read(file, name, number);
    }

    /** Replays a segment's batches, and records a hole where batches are missing. */
    private void readBatches(Segment segment, boolean isFirst)
            throws IOException, JournalCorruptException {
        reader.open(segment);
        int from = JournalFormat.SEGMENT_HEADER_BYTES;
        segment.end = from;
        segment.extents = 0;
        int offset = nextBatch(segment, from);
        while (offset < segment.bytes) {
            boolean opensTheJournal = isFirst && offset == JournalFormat.SEGMENT_HEADER_BYTES;
            if (!opensTheJournal && !isNext(segment.end, offset)) recordHole(segment, offset);
            take(segment, offset);
            segment.end = reader.next();
            offset = nextBatch(segment, segment.end);
        }
        boolean isLast = segment == segments.getLast();
        if (isLast && segment.end == JournalFormat.SEGMENT_HEADER_BYTES) {
            throw JournalCorruptException.at(
                    segment.name, segment.end, "the first batch of the last segment is damaged");
        }
    }

    /**
     * The offset of the next intact batch with a higher sequence number, or the segment's end if
     * there is none. In a healthy segment, that batch starts exactly at {@code from}. In a corrupt
     * one, the search skips damaged bytes, and intact batches whose sequence number is not higher.
     */
    private int nextBatch(Segment segment, int from) throws IOException {
        if (isLater(from)) return from;
        int end = segment.bytes & ~7;
        for (int offset = notZero(from, end); offset < end; offset = notZero(offset + 8, end)) {
            if ((int) reader.word(offset) != JournalFormat.BATCH_MAGIC) continue;
            if (isLater(offset)) return offset;
        }
        return segment.bytes;
    }

    private boolean isLater(int offset) throws IOException {
        return reader.load(offset) && reader.sequence() > sequence;
    }

    private boolean isNext(int end, int offset) {
        return offset == end && reader.sequence() == sequence + 1 && reader.previousCrc() == crc;
    }

    private void recordHole(Segment segment, int offset) {
        groups.markHole(sequence);
        if (holes.size() == HOLES_LISTED_MAX) return;
        String where = "journal file " + segment.name + ", offset " + offset;
        String lost = "the batches after batch " + sequence + " are damaged or missing";
        holes.add(where + ": here is batch " + reader.sequence() + ", and " + lost);
    }

    private void take(Segment segment, int offset) throws JournalCorruptException {
        sequence = reader.sequence();
        crc = reader.crc();
        lastBatchAt = offset;
        int from = reader.recordsFrom();
        groups.promisedUpTo(reader.round());
        groups.replay(segment, offset, reader.window(), reader.at(from), from, reader.recordsTo());
    }

    /**
     * Checks the bytes after the last intact batch. They may only be a torn write of the next
     * batch. A header or trailer of any other batch, or a segment end marker, means corruption.
     *
     * <p>The old bytes of a reused file lack the segment's batch identity, so they are ignored. In
     * such a file, the torn tail ends with the last word that has the identity.
     */
    private void requireOnlyTornTail(Segment last) throws IOException, JournalCorruptException {
        tornTo = last.end;
        int end = last.bytes & ~7;
        for (int offset = notZero(last.end, end); offset < end; offset = notZero(offset + 8, end)) {
            long word = reader.word(offset);
            if ((int) word == JournalFormat.CLOSED_MAGIC) refuseClosed(last, offset);
            if ((int) word == JournalFormat.BATCH_MAGIC) refuseOtherHeader(last, offset);
            long trailerOf = word - last.batchIdentity;
            if (!last.isReused || trailerOf == 0 || trailerOf == sequence + 1) tornTo = offset + 8;
            if (trailerOf > sequence + 1 && trailerOf - sequence <= last.bytes) {
                throw laterBatchFound(last, trailerOf, offset);
            }
        }
    }

    /** The offset of the first non-zero 8-byte word, or {@code end}. New files are mostly zeros. */
    private int notZero(int from, int end) throws IOException {
        if (from < end && reader.word(from) != 0) return from;
        for (int offset = from; offset < end; offset += ZEROS.capacity()) {
            int length = Math.min(ZEROS.capacity(), end - offset);
            reader.moveWindow(offset, length);
            int at = reader.at(offset);
            ByteBuffer chunk = reader.window().duplicate().limit(at + length).position(at);
            int same = chunk.mismatch(ZEROS.duplicate().limit(length));
            if (same >= 0) return (offset + same) & ~7;
        }
        return end;
    }

    private void refuseOtherHeader(Segment last, int offset)
            throws IOException, JournalCorruptException {
        if (last.bytes - offset < JournalFormat.BATCH_HEADER_BYTES) return;
        reader.moveWindow(offset, JournalFormat.BATCH_HEADER_BYTES);
        int at = reader.at(offset);
        ByteBuffer window = reader.window();
        if (window.getLong(at + JournalFormat.BATCH_IDENTITY) != last.batchIdentity) return;
        long found = window.getLong(at + JournalFormat.BATCH_SEQUENCE);
        // In a reused file, a torn header may have its magic and sequence from an old header.
        if (offset == last.end && (found == sequence + 1 || last.isReused)) return;
        throw laterBatchFound(last, found, offset);
    }

    private JournalCorruptException laterBatchFound(Segment last, long found, int offset) {
        String next = "batch " + (sequence + 1) + " is damaged or missing here";
        String later = "what is left of batch " + found + " stands behind it at " + offset;
        return JournalCorruptException.at(last.name, last.end, next + ", and " + later);
    }

    private void refuseClosed(Segment last, int offset)
            throws IOException, JournalCorruptException {
        reader.moveWindow(offset, Math.min(JournalFormat.CLOSED_BYTES, last.bytes - offset));
        if (!SegmentEndMarker.isAt(reader.window(), reader.at(offset), last.batchIdentity)) return;
        String missing = JournalFormat.segmentName(last.number + 1);
        throw JournalCorruptException.at(
                missing, 0, "the segment is missing: " + last.name + " says that it was written");
    }

    /**
     * Fails if the oldest segment that the journal still needs is missing. That segment's number
     * comes from a journal record. If that record is lost too, the check cannot fail, and recovery
     * treats the whole log as lost.
     */
    private void refuseLostOldest() throws JournalCorruptException {
        if (segments.isEmpty() || groups.oldestSegment() == 0) return;
        if (segments.getFirst().number <= groups.oldestSegment()) return;
        throw JournalCorruptException.at(
                JournalFormat.segmentName(groups.oldestSegment()), 0, "the segment is missing");
    }

    /**
     * Removes the temporary files, torn tail and obsolete segments that a power cut has left. Runs
     * after all checks have passed. Segments are deleted last, because the record that made them
     * obsolete must be on disk first. That record may be in the last batch, which is known to be
     * durable only after the repair of the tail has rewritten it.
     */
    private void cleanUp() throws IOException {
        for (String tempFile : tempFiles) disk.delete(tempFile);
        disk.syncDirectory();
        if (!segments.isEmpty()) truncateTornTail(segments.getLast());
        while (!segments.isEmpty() && segments.getFirst().number < groups.oldestSegment()) {
            Segment segment = segments.removeFirst();
            segment.file.close();
            disk.delete(segment.name);
            disk.syncDirectory();
        }
    }

    /**
     * Rewrites and fsyncs the last intact batch, which may be only in the page cache if the process
     * died before its fsync. Zeroes the torn bytes after that batch, so that they are never read.
     */
    private void truncateTornTail(Segment last) throws IOException {
        if (tornTo > last.end)
            warnings.add(
                    "journal file "
                            + last.name
                            + ", offset "
                            + last.end
                            + ": cut "
                            + (tornTo - last.end)
                            + " bytes as a torn tail, which a crash leaves. After an orderly"
                            + " stop it is damage, and may have held acknowledged writes");
        reader.open(last);
        int bytes = last.end - lastBatchAt;
        reader.moveWindow(lastBatchAt, bytes);
        int at = reader.at(lastBatchAt);
        last.file.write(lastBatchAt, reader.window().duplicate().limit(at + bytes).position(at));
        ByteBuffer zeros = ByteBuffer.allocate(Math.min(1 << 20, Math.max(0, tornTo - last.end)));
        for (int offset = last.end; offset < tornTo; offset += zeros.limit()) {
            zeros.clear().limit(Math.min(zeros.capacity(), tornTo - offset));
            last.file.write(offset, zeros);
        }
        last.file.sync();
    }
}
