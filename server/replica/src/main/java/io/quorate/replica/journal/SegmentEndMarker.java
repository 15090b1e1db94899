package io.quorate.replica.journal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The marker after the last batch of a full segment. It says that the next segment is durable.
 * Without it, a lost last segment would look like the end of the journal.
 */
final class SegmentEndMarker {

    private SegmentEndMarker() {}

    static ByteBuffer encode(long identity, long next) {
        ByteBuffer buffer =
                ByteBuffer.allocate(JournalFormat.CLOSED_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        buffer.putInt(0, JournalFormat.CLOSED_MAGIC);
        buffer.putLong(JournalFormat.CLOSED_NEXT, next);
        buffer.putLong(JournalFormat.CLOSED_IDENTITY, identity);
        return buffer.putInt(JournalFormat.CLOSED_CRC, crc(buffer, 0));
    }

    /** Whether the buffer has a complete marker with this identity at a position. */
    static boolean isAt(ByteBuffer buffer, int at, long identity) {
        return buffer.limit() - at >= JournalFormat.CLOSED_BYTES
                && buffer.getInt(at) == JournalFormat.CLOSED_MAGIC
                && buffer.getLong(at + JournalFormat.CLOSED_IDENTITY) == identity
                && buffer.getInt(at + JournalFormat.CLOSED_CRC) == crc(buffer, at);
    }

    private static int crc(ByteBuffer buffer, int at) {
        return JournalFormat.crc(
                new CRC32C(), buffer, at, JournalFormat.CLOSED_BYTES, JournalFormat.CLOSED_CRC);
    }
}
