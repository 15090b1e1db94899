package io.quorate.replica.journal;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Encodes journal records into a reused buffer, and seals each batch with a header. */
final class BatchEncoder {

    private static final int FIRST_BYTES = 64 << 10;

    /** The most bytes after a batch's last record: padding and the trailer. */
    private static final int TAIL_BYTES = 7 + JournalFormat.BATCH_TRAILER_BYTES;

    private final int bytesMax;
    private final CRC32C crc = new CRC32C();
    private ByteBuffer buffer;
    private long highestRound;

    /**
     * @param bytesMax the largest size of a batch, header included
     */
    BatchEncoder(int bytesMax) {
        this.bytesMax = bytesMax;
        this.buffer = allocate(Math.min(bytesMax, FIRST_BYTES));
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Begins a batch, and drops the content of the buffer. */
    void begin() {
        buffer.clear().position(JournalFormat.BATCH_HEADER_BYTES);
        highestRound = 0;
    }

    boolean isEmpty() {
        return buffer.position() == JournalFormat.BATCH_HEADER_BYTES;
    }

    /** Whether a record of this size still fits into the batch. */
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
            case JournalRecord.Truncated truncated -> truncateSuffix(group, truncated.from());
            case JournalRecord.Rebased rebased -> rebase(group, rebased.base());
            case JournalRecord.Repaired repaired ->
                    header(group.value(), JournalFormat.REPAIRED, (byte) 0, 0);
            case JournalRecord.Reaccepted run -> reaccepted(group, run);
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
        header(group.value(), JournalFormat.PROMISE, (byte) 0, 8 + name.length());
        buffer.putShort(
                at + JournalFormat.RECORD_QUIET, JournalFormat.quiet(promise.leasePromiseNanos()));
        buffer.putLong(promise.round()).put(name.getBytes(StandardCharsets.US_ASCII));
    }

    private void truncateSuffix(GroupId group, long from) {
        header(group.value(), JournalFormat.TRUNCATE_SUFFIX, (byte) 0, 8);
        buffer.putLong(from);
    }

    void compactionPoint(GroupId group, long index) {
        header(group.value(), JournalFormat.COMPACTION_POINT, (byte) 0, 8);
        buffer.putLong(index);
    }

    private void rebase(GroupId group, LogId base) {
        header(group.value(), JournalFormat.REBASE, (byte) 0, 16);
        buffer.putLong(base.index()).putLong(base.term());
    }

    private void reaccepted(GroupId group, JournalRecord.Reaccepted run) {
        header(
                group.value(),
                JournalFormat.REACCEPTED,
                (byte) 0,
                JournalFormat.REACCEPTED_BODY_BYTES);
        buffer.putLong(run.first()).putLong(run.last()).putLong(run.round());
    }

    void learned(GroupId group, long index) {
        header(group.value(), JournalFormat.LEARNED, (byte) 0, 8);
        buffer.putLong(index);
    }

    /**
     * Writes a commit index. It is stored as an extra field of a compaction point record whose own
     * index is 0, so that no entry is dropped.
     */
    void committed(GroupId group, long index) {
        header(
                group.value(),
                JournalFormat.COMPACTION_POINT,
                (byte) 0,
                JournalFormat.COMMITTED_BODY_BYTES);
        buffer.putLong(0).putLong(index);
    }

    void oldestSegment(long number) {
        header(0, JournalFormat.OLDEST_SEGMENT, (byte) 0, 8);
        buffer.putLong(number);
    }

    /**
     * Writes the record that follows a hole (lost batches). It says that the logs continue from the
     * given batch, the last one before the hole.
     */
    void resumed(long afterSequence, long round) {
        header(0, JournalFormat.RESUMED, (byte) 0, 16);
        buffer.putLong(afterSequence).putLong(round);
    }

    private void header(int group, byte kind, byte entryKind, int body) {
        reserve(JournalFormat.RECORD_HEADER_BYTES + body);
        buffer.putInt(body).put(kind).put(entryKind).putShort((short) 0).putInt(group);
    }

    private void reserve(int bytes) {
        if (buffer.remaining() >= bytes + TAIL_BYTES) return;
        int wanted =
                Math.max(
                        buffer.position() + bytes + TAIL_BYTES,
                        Math.min(2 * buffer.capacity(), bytesMax));
        ByteBuffer larger = allocate(wanted);
        larger.put(buffer.flip());
        buffer = larger;
    }

    /**
     * A completed batch: the header, then the records.
     *
     * @param crc its checksum, which the next batch repeats to form a chain
     * @param round the highest term or ballot round promised in this batch or before
     */
    record Sealed(ByteBuffer bytes, int crc, long round) {}

    /**
     * Completes the batch, so that its bytes can be written.
     *
     * @param roundBefore the highest term or ballot round promised in earlier batches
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
        int sum = crc(crc, buffer, 0, end);
        buffer.putInt(JournalFormat.BATCH_CRC, sum);
        while (buffer.position() < JournalFormat.align(end)) buffer.put((byte) 0);
        buffer.putLong(identity + sequence);
        buffer.flip();
        return new Sealed(buffer, sum, round);
    }

    /** The checksum of a batch in a buffer, between two positions. */
    static int crc(CRC32C crc, ByteBuffer buffer, int from, int to) {
        ByteBuffer view = buffer.duplicate();
        crc.reset();
        crc.update(view.limit(from + JournalFormat.BATCH_CRC).position(from));
        crc.update(view.limit(to).position(from + JournalFormat.BATCH_CRC + 4));
        return (int) crc.getValue();
    }
}
