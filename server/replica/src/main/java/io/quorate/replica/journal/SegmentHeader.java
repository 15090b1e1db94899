package io.quorate.replica.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * A segment's header: its journal's identity, its position in the journal, its file size, and
 * whether the file held another segment before.
 */
record SegmentHeader(long identity, long number, int bytes, boolean isReused) {

    /**
     * 2^64 divided by the golden ratio. Its multiples lie far apart, so adding a sequence number to
     * one segment's batch identity never gives a trailer of another segment.
     */
    private static final long IDENTITY_STEP = 0x9E3779B97F4A7C15L;

    /**
     * The identity in this segment's batches and end marker. Each reuse of a file has its own, so
     * that nothing from the file's earlier uses can pass for a part of this segment.
     */
    long batchIdentity() {
        return isReused ? identity + number * IDENTITY_STEP : identity;
    }

    ByteBuffer encode() {
        ByteBuffer buffer = buffer();
        buffer.putLong(0, JournalFormat.SEGMENT_MAGIC);
        int version = isReused ? JournalFormat.VERSION : JournalFormat.VERSION_NEW_FILE;
        buffer.putInt(JournalFormat.SEGMENT_VERSION, version);
        buffer.putLong(JournalFormat.SEGMENT_IDENTITY, identity);
        buffer.putLong(JournalFormat.SEGMENT_NUMBER, number);
        buffer.putInt(JournalFormat.SEGMENT_BYTES, bytes);
        buffer.putInt(JournalFormat.SEGMENT_CRC, crc(buffer));
        return buffer;
    }

    /** Reads the header of a file, and checks that it belongs to this segment. */
    static SegmentHeader read(DiskFile file, String name, long number)
            throws IOException, JournalCorruptException, JournalVersionException {
        ByteBuffer buffer = buffer();
        int read = file.read(0, buffer);
        buffer.clear();
        if (read < JournalFormat.SEGMENT_HEADER_BYTES) {
            throw JournalCorruptException.at(name, 0, "the file has only " + read + " bytes");
        }
        if (buffer.getLong(0) != JournalFormat.SEGMENT_MAGIC) {
            throw JournalCorruptException.at(
                    name, 0, "this is not a journal segment: its first bytes are wrong");
        }
        if (buffer.getInt(JournalFormat.SEGMENT_CRC) != crc(buffer)) {
            throw JournalCorruptException.at(
                    name, 0, "the segment's header does not match its checksum");
        }
        int version = buffer.getInt(JournalFormat.SEGMENT_VERSION);
        if (version > JournalFormat.VERSION)
            throw new JournalVersionException(name, version, JournalFormat.VERSION);
        var header =
                new SegmentHeader(
                        buffer.getLong(JournalFormat.SEGMENT_IDENTITY),
                        buffer.getLong(JournalFormat.SEGMENT_NUMBER),
                        buffer.getInt(JournalFormat.SEGMENT_BYTES),
                        version > JournalFormat.VERSION_NEW_FILE);
        if (version < 1) throw JournalCorruptException.at(name, 8, "format version " + version);
        if (header.number != number) {
            throw JournalCorruptException.at(name, 0, "the file holds segment " + header.number);
        }
        if (header.bytes != file.size()) {
            String what = "the file has " + file.size() + " bytes, and should have " + header.bytes;
            throw JournalCorruptException.at(name, file.size(), what);
        }
        return header;
    }

    /** Whether a file has a whole header that does not match its checksum. */
    static boolean isDamaged(DiskFile file) throws IOException {
        ByteBuffer buffer = buffer();
        int read = file.read(0, buffer);
        buffer.clear();
        return read == buffer.capacity() && buffer.getInt(JournalFormat.SEGMENT_CRC) != crc(buffer);
    }

    private static ByteBuffer buffer() {
        return ByteBuffer.allocate(JournalFormat.SEGMENT_HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int crc(ByteBuffer buffer) {
        return JournalFormat.crc(
                new CRC32C(), buffer, 0, buffer.capacity(), JournalFormat.SEGMENT_CRC);
    }
}
