package io.quorate.replica.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/** A segment's header: its journal's identity, its position in the journal, and its file size. */
record SegmentHeader(long identity, long number, int bytes) {

    ByteBuffer encode() {
        ByteBuffer buffer = buffer();
        buffer.putLong(0, JournalFormat.SEGMENT_MAGIC);
        buffer.putInt(JournalFormat.SEGMENT_VERSION, JournalFormat.VERSION);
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
                        buffer.getInt(JournalFormat.SEGMENT_BYTES));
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

    private static ByteBuffer buffer() {
        return ByteBuffer.allocate(JournalFormat.SEGMENT_HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int crc(ByteBuffer buffer) {
        return JournalFormat.crc(
                new CRC32C(), buffer, 0, buffer.capacity(), JournalFormat.SEGMENT_CRC);
    }
}
