package io.quorate.replica.journal;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Encodes journal records into a reused buffer, and seals each batch with a header. */
final class BatchEncoder {

    private static final int FIRST_BYTES = 64 << 10;

    /** The most bytes after a batch's last record: padding and the trailer. */
    private static final int TAIL_BYTES = 7 + JournalFormat.BATCH_TRAILER_BYTES;

    private static final byte[] ZEROS = new byte[JournalFormat.PAGE_BYTES];

    private final int bytesMax;
    private final CRC32C crc = new CRC32C();
    private ByteBuffer buffer;
    private long highestRound;

    /** {@code bytesMax} is the largest size of a batch, header included. */
    BatchEncoder(int bytesMax) {
        this.bytesMax = bytesMax;
        this.buffer = JournalFormat.allocate(Math.min(bytesMax, FIRST_BYTES) + ZEROS.length);
    }

    /** Begins a batch, and drops the content of the buffer. */
    void begin() {
        buffer.clear().position(JournalFormat.BATCH_HEADER_BYTES);
        highestRound = 0;
    }

    boolean isEmpty() {
        return buffer.position() == JournalFormat.BATCH_HEADER_BYTES;
    }

    boolean fits(int recordBytes) {
        return recordBytes <= bytesMax - TAIL_BYTES - buffer.position();
    }

    /** The bytes that the batch takes in a segment so far, padding included. */
    int bytes() {
        return JournalFormat.batchBytes(buffer.position());
    }

    /** The offset at which the records end, from the start of the batch. */
    int recordsEnd() {
        return buffer.position();
    }

    void record(GroupId group, JournalRecord record) {
        switch (record) {
            case JournalRecord.Promised promised -> promise(group, promised.hardState());
            case JournalRecord.Truncated(long from) ->
                    header(group, JournalFormat.TRUNCATE_SUFFIX, 8).putLong(from);
            case JournalRecord.Rebased(LogId base) -> {
                header(group, JournalFormat.REBASE, 16);
                buffer.putLong(base.index()).putLong(base.term());
            }
            case JournalRecord.Repaired _ -> header(group, JournalFormat.REPAIRED, 0);
            case JournalRecord.Reaccepted(long first, long last, long round) -> {
                header(group, JournalFormat.REACCEPTED, JournalFormat.REACCEPTED_BODY_BYTES);
                buffer.putLong(first).putLong(last).putLong(round);
            }
            case JournalRecord.Learned(long index) -> learned(group, index);
            case JournalRecord.Committed(long index) -> committed(group, index);
            case JournalRecord.Superseded(long index) -> compactionPoint(group, index);
            case JournalRecord.Written written -> {
                for (Entry entry : written.entries()) entry(group, entry);
            }
        }
    }

    void entry(GroupId group, Entry entry) {
        int body = JournalFormat.ENTRY_BODY_BYTES + entry.payload().size();
        header(group.value(), JournalFormat.ENTRY, JournalFormat.code(entry.kind()), body);
        buffer.putLong(entry.index()).putLong(entry.term());
        entry.payload().writeTo(buffer);
    }

    void promise(GroupId group, HardState promise) {
        highestRound = Math.max(highestRound, promise.round());
        String name = promise.node().map(node -> node.name()).orElse("");
        int at = buffer.position();
        header(group, JournalFormat.PROMISE, 8 + name.length());
        buffer.putShort(
                at + JournalFormat.RECORD_QUIET, JournalFormat.quiet(promise.leasePromiseNanos()));
        buffer.putLong(promise.round()).put(name.getBytes(StandardCharsets.US_ASCII));
    }

    void compactionPoint(GroupId group, long index) {
        header(group, JournalFormat.COMPACTION_POINT, 8).putLong(index);
    }

    void learned(GroupId group, long index) {
        header(group, JournalFormat.LEARNED, 8).putLong(index);
    }

    /**
     * Writes a commit index as an extra field of a compaction point record, so that earlier
     * releases can still read the journal. The record compacts up to index 0, so it drops no entry.
     */
    void committed(GroupId group, long index) {
        header(group, JournalFormat.COMPACTION_POINT, JournalFormat.COMMITTED_BODY_BYTES);
        buffer.putLong(0).putLong(index);
    }

    void oldestSegment(long number) {
        header(0, JournalFormat.OLDEST_SEGMENT, (byte) 0, 8).putLong(number);
    }

    /**
     * Writes the record that follows a gap of lost batches in the journal. It tells recovery that
     * the logs continue from batch {@code afterSequence}, the last one before the gap.
     */
    void resumed(long afterSequence, long round) {
        header(0, JournalFormat.RESUMED, (byte) 0, 16).putLong(afterSequence).putLong(round);
    }

    private ByteBuffer header(GroupId group, byte kind, int body) {
        return header(group.value(), kind, (byte) 0, body);
    }

    /** Writes a record's header, and returns the buffer with space for a body of this size. */
    private ByteBuffer header(int group, byte kind, byte entryKind, int body) {
        reserve(JournalFormat.RECORD_HEADER_BYTES + body);
        return buffer.putInt(body).put(kind).put(entryKind).putShort((short) 0).putInt(group);
    }

    private void reserve(int bytes) {
        if (buffer.remaining() >= bytes + TAIL_BYTES + ZEROS.length) return;
        int doubled = Math.min(2 * buffer.capacity(), bytesMax);
        int wanted = Math.max(buffer.position() + bytes + TAIL_BYTES, doubled);
        ByteBuffer larger = JournalFormat.allocate(wanted + ZEROS.length);
        larger.put(buffer.flip());
        buffer = larger;
    }

    /**
     * A completed batch: the header, then the records. The next batch repeats {@code crc}, to form
     * a chain. {@code round} is the highest term or ballot round promised in this batch or before.
     */
    record Sealed(ByteBuffer bytes, int crc, long round) {}

    /**
     * Completes the batch, so that its bytes can be written. {@code roundBefore} is the highest
     * term or ballot round promised in earlier batches.
     */
    Sealed seal(long sequence, long identity, int previousCrc, long roundBefore) {
        int end = buffer.position();
        buffer.putInt(0, JournalFormat.BATCH_MAGIC);
        buffer.putInt(JournalFormat.BATCH_LENGTH, end - JournalFormat.BATCH_HEADER_BYTES);
        buffer.putLong(JournalFormat.BATCH_SEQUENCE, sequence);
        buffer.putLong(JournalFormat.BATCH_IDENTITY, identity);
        buffer.putInt(JournalFormat.BATCH_PREVIOUS_CRC, previousCrc);
        long round = Math.max(roundBefore, highestRound);
        buffer.putLong(JournalFormat.BATCH_ROUND, round);
        int sum = JournalFormat.crc(crc, buffer, 0, end, JournalFormat.BATCH_CRC);
        buffer.putInt(JournalFormat.BATCH_CRC, sum);
        while (buffer.position() < JournalFormat.align(end)) buffer.put((byte) 0);
        buffer.putLong(identity + sequence);
        buffer.flip();
        return new Sealed(buffer, sum, round);
    }

    /** The bytes of the sealed batch, followed by zeros: at most a page of them. */
    ByteBuffer withZeros(int zeros) {
        int end = buffer.limit();
        return buffer.limit(end + zeros).put(end, ZEROS, 0, zeros);
    }
}
