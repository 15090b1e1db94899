package io.quorate.replica.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reads a journal's batches through a buffer that is a sliding window over a segment file, and
 * verifies their checksums. Offsets are relative to the segment. The loaded batch's records are in
 * {@link #window}, at the position that {@link #at} returns.
 */
final class BatchReader {

    /** The least number of bytes to read at once, so that many small batches cost one read. */
    private static final int WINDOW_BYTES = 128 << 10;

    private final CRC32C crc = new CRC32C();
    private ByteBuffer window = JournalFormat.allocate(0);

    private Segment segment;
    private long identity;
    private int windowAt;

    private int loadedAt = -1;
    private int length;
    private long sequence;
    private int previousCrc;
    private int sum;
    private long round;

    /** Switches to a segment, and discards the buffered bytes, which may be stale. */
    void open(Segment of) {
        segment = of;
        identity = of.batchIdentity;
        window.limit(0);
        loadedAt = -1;
    }

    /** Loads the batch at an offset; false if no intact batch of this segment is there. */
    boolean load(int offset) throws IOException {
        if (loadedAt == offset) return true;
        loadedAt = -1;
        if (offset > segment.bytes - JournalFormat.BATCH_HEADER_BYTES) return false;
        moveWindow(offset, JournalFormat.BATCH_HEADER_BYTES);
        int header = at(offset);
        int bytes = window.getInt(header + JournalFormat.BATCH_LENGTH);
        if (window.getInt(header) != JournalFormat.BATCH_MAGIC) return false;
        if (window.getLong(header + JournalFormat.BATCH_IDENTITY) != identity) return false;
        if (bytes < 0 || bytes > segment.bytes - JournalFormat.BATCH_HEADER_BYTES - offset)
            return false;
        int whole = JournalFormat.BATCH_HEADER_BYTES + bytes;
        if (JournalFormat.batchBytes(whole) > segment.bytes - offset) return false;
        moveWindow(offset, JournalFormat.batchBytes(whole));
        header = at(offset);
        int claimed = window.getInt(header + JournalFormat.BATCH_CRC);
        int computed = JournalFormat.crc(crc, window, header, whole, JournalFormat.BATCH_CRC);
        if (computed != claimed) return false;
        sequence = window.getLong(header + JournalFormat.BATCH_SEQUENCE);
        if (window.getLong(header + JournalFormat.align(whole)) != identity + sequence)
            return false;
        loadedAt = offset;
        length = bytes;
        previousCrc = window.getInt(header + JournalFormat.BATCH_PREVIOUS_CRC);
        round = window.getLong(header + JournalFormat.BATCH_ROUND);
        sum = claimed;
        return true;
    }

    /** Moves the window to cover these bytes, which must lie within the segment. */
    void moveWindow(int offset, int bytes) throws IOException {
        if (offset >= windowAt && offset + bytes <= windowAt + window.limit()) return;
        int wanted = Math.min(Math.max(bytes, WINDOW_BYTES), segment.bytes - offset);
        if (window.capacity() < wanted) window = JournalFormat.allocate(wanted);
        window.clear().limit(wanted);
        int read = segment.file.read(offset, window);
        window.position(0).limit(wanted);
        windowAt = offset;
        if (read < wanted) {
            window.limit(0);
            throw new IOException(
                    "journal file " + segment.name + " ends before " + (offset + wanted));
        }
    }

    /** The eight bytes at an offset in the segment. */
    long word(int offset) throws IOException {
        moveWindow(offset, Long.BYTES);
        return window.getLong(at(offset));
    }

    ByteBuffer window() {
        return window;
    }

    /** Converts an offset in the segment to a position in the read buffer ({@code window}). */
    int at(int offset) {
        return offset - windowAt;
    }

    /** Where the loaded batch's records begin. */
    int recordsFrom() {
        return loadedAt + JournalFormat.BATCH_HEADER_BYTES;
    }

    /** Where the loaded batch's records end. */
    int recordsTo() {
        return recordsFrom() + length;
    }

    /** Where the next batch begins. */
    int next() {
        return JournalFormat.align(recordsTo()) + JournalFormat.BATCH_TRAILER_BYTES;
    }

    long sequence() {
        return sequence;
    }

    int previousCrc() {
        return previousCrc;
    }

    int crc() {
        return sum;
    }

    /** The highest term or ballot round promised in the loaded batch or before. */
    long round() {
        return round;
    }
}
