package io.quorate.replica.journal;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The binary format of the journal (write-ahead log). All numbers are little-endian. {@code
 * docs/internals/storage.md} lists the fields.
 *
 * <p>A segment is a header, then batches aligned to eight bytes, then zeros, or in a reused file
 * its old bytes. A batch is everything that one fsync made durable: a header, records, padding to
 * eight bytes, and a trailer. One checksum covers the whole batch, because a batch is recovered and
 * read back only as a whole.
 */
final class JournalFormat {

    /** The format version of a segment in a new file, which all releases read. */
    static final int VERSION_NEW_FILE = 2;

    /**
     * The format version of a segment in a reused file, and the highest that this release reads.
     */
    static final int VERSION = 3;

    /** The size of a page in the operating system's file cache. */
    static final int PAGE_BYTES = 4 << 10;

    /** The magic number of a segment: "QUORATEJ" in the file. */
    static final long SEGMENT_MAGIC = 0x4A455441524F5551L;

    /**
     * The size of a segment file's header: magic, format version, checksum, journal id, segment
     * number, segment size and zero padding.
     */
    static final int SEGMENT_HEADER_BYTES = 64;

    static final int SEGMENT_VERSION = 8;
    static final int SEGMENT_CRC = 12;
    static final int SEGMENT_IDENTITY = 16;
    static final int SEGMENT_NUMBER = 24;
    static final int SEGMENT_BYTES = 32;

    /** The magic number of a batch: "QJB1" in the file. */
    static final int BATCH_MAGIC = 0x31424A51;

    static final int BATCH_HEADER_BYTES = 40;

    /**
     * The size of a batch's trailer, which holds the sum of the batch's identity and its sequence
     * number. It identifies the batch even if the header is lost.
     */
    static final int BATCH_TRAILER_BYTES = 8;

    /** The most bytes that a batch takes beside its records. */
    static final int BATCH_OVERHEAD_BYTES = BATCH_HEADER_BYTES + 7 + BATCH_TRAILER_BYTES;

    static final int BATCH_LENGTH = 4;
    static final int BATCH_SEQUENCE = 8;
    static final int BATCH_IDENTITY = 16;
    static final int BATCH_PREVIOUS_CRC = 24;
    static final int BATCH_CRC = 28;

    /**
     * The offset of a batch header's field: the highest term or ballot round that any group has
     * promised. If earlier batches are lost, the field still shows the highest round in which this
     * node may have voted.
     */
    static final int BATCH_ROUND = 32;

    /**
     * The magic number "QJEN" of a full segment's end marker. The marker is written once the next
     * segment is durable.
     */
    static final int CLOSED_MAGIC = 0x4E454A51;

    /** Bytes of the marker after the last batch of a full segment. */
    static final int CLOSED_BYTES = 24;

    static final int CLOSED_CRC = 4;
    static final int CLOSED_NEXT = 8;
    static final int CLOSED_IDENTITY = 16;

    /**
     * The size of a record's header. The header holds the body's length, the record kind, the entry
     * kind, a field for a lease duration (zero if there is none), and the group id.
     */
    static final int RECORD_HEADER_BYTES = 12;

    static final int RECORD_KIND = 4;
    static final int RECORD_ENTRY_KIND = 5;

    /**
     * The offset of a two-byte field in a promise record's header. The field says how long the node
     * may have promised not to vote, by granting a leader lease. It stores that duration in tenths
     * of a second, plus one. Earlier releases write 0 and ignore the field.
     */
    static final int RECORD_QUIET = 6;

    static final int RECORD_GROUP = 8;

    /**
     * A promise (term and vote) record. Body: the term or ballot round (8 bytes), then the name of
     * the node voted for, if any.
     */
    static final byte PROMISE = 1;

    /** A log entry record. Body: index (8), term (8), payload. */
    static final byte ENTRY = 2;

    /** A record that truncates the log's suffix. Body: the first deleted index (8 bytes). */
    static final byte TRUNCATE_SUFFIX = 3;

    /**
     * A compaction point record. Its body is the last index that is no longer needed, optionally
     * followed by a Raft group's commit index; each has 8 bytes. The commit index shares this
     * record because earlier releases ignore an extra field, but would reject a new kind of record.
     */
    static final byte COMPACTION_POINT = 4;

    /**
     * A record that names the oldest segment still needed. Its body is the 8-byte segment number.
     * Its group field is 0.
     */
    static final byte OLDEST_SEGMENT = 5;

    /**
     * A record that restarts a group's log after a given entry. Its body is that entry's index and
     * term, 8 bytes each.
     */
    static final byte REBASE = 6;

    /**
     * A record that marks where the groups' logs resume after journal batches were lost. Its body
     * has two 8-byte fields: the sequence number of the last batch before the loss, and the highest
     * term or ballot that the lost batches may have promised. Its group field is 0. Replay ignores
     * the log records between the loss and this record. This record is always in a segment's first
     * batch, so replay reads it before the rest of that segment.
     */
    static final byte RESUMED = 7;

    /** A record saying that a group has recovered from the loss of journal batches. No body. */
    static final byte REPAIRED = 8;

    /** A record of re-accepted Paxos entries. Body: first index (8), last index (8), round (8). */
    static final byte REACCEPTED = 9;

    /** A record of a Paxos group's commit index. Body: the index (8). */
    static final byte LEARNED = 10;

    static final int REACCEPTED_BODY_BYTES = 24;

    /** Bytes of the body of a {@link #COMPACTION_POINT} with a commit index. */
    static final int COMMITTED_BODY_BYTES = 16;

    /** Bytes of an entry's body before its payload. */
    static final int ENTRY_BODY_BYTES = 16;

    private static final String TEMP_SUFFIX = ".tmp";

    private static final long QUIET_UNIT_NANOS = 100_000_000L;

    /**
     * The duration assumed for a leader lease if its journal record has none: the usual election
     * timeout. A node that grants a lease promises not to vote for the lease's duration.
     */
    private static final long QUIET_DEFAULT_NANOS = 300_000_000L;

    private JournalFormat() {}

    static String segmentName(long number) {
        return String.format(Locale.ROOT, "segment-%016d.journal", number);
    }

    /** Parses a segment's number from its file name; empty for any other file. */
    static Optional<Long> segmentNumber(String name) {
        if (!name.matches("segment-[0-9]{16}[.]journal")) return Optional.empty();
        return Optional.of(Long.parseLong(name.replaceAll("[^0-9]", "")));
    }

    /** The name of a file that waits to become a segment. */
    static String tempName(String what) {
        return what + TEMP_SUFFIX;
    }

    /** Whether this is the name of a file that has not become a segment. */
    static boolean isTempName(String name) {
        return name.endsWith(TEMP_SUFFIX);
    }

    /**
     * Encodes a duration for the {@link #RECORD_QUIET} field, rounding up. The field records the
     * duration of the leader leases that this node may have granted. While such a lease lasts, the
     * node votes for no other leader.
     *
     * @param quietNanos the duration; at most an hour and a half
     */
    static short quiet(long quietNanos) {
        return (short) (1 + (quietNanos + QUIET_UNIT_NANOS - 1) / QUIET_UNIT_NANOS);
    }

    static long quietNanos(short quiet) {
        if (quiet == 0) return QUIET_DEFAULT_NANOS;
        return (Short.toUnsignedLong(quiet) - 1) * QUIET_UNIT_NANOS;
    }

    /** The bytes that a batch takes in a segment: its header and records, padding and trailer. */
    static int batchBytes(int bytes) {
        return align(bytes) + BATCH_TRAILER_BYTES;
    }

    /** A direct buffer in the journal's byte order. */
    static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * The CRC of {@code bytes} bytes from position {@code at}. It skips the four bytes at offset
     * {@code field}, where the CRC itself is stored.
     */
    static int crc(CRC32C crc, ByteBuffer buffer, int at, int bytes, int field) {
        ByteBuffer view = buffer.duplicate();
        crc.reset();
        crc.update(view.limit(at + field).position(at));
        crc.update(view.limit(at + bytes).position(at + field + Integer.BYTES));
        return (int) crc.getValue();
    }

    static int align(int bytes) {
        return (bytes + 7) & ~7;
    }

    static int entryBytes(Entry entry) {
        return RECORD_HEADER_BYTES + ENTRY_BODY_BYTES + entry.payload().size();
    }

    static long recordsBytes(List<JournalRecord> records) {
        long bytes = 0;
        for (JournalRecord record : records) bytes += recordsBytes(record);
        return bytes;
    }

    /**
     * A record's encoded size in bytes. A record that holds several log entries is encoded as one
     * record per entry, so its size is the sum of theirs.
     */
    static long recordsBytes(JournalRecord durable) {
        return switch (durable) {
            case JournalRecord.Rebased _ -> RECORD_HEADER_BYTES + 16;
            case JournalRecord.Promised(HardState promise) ->
                    RECORD_HEADER_BYTES + 8 + promise.node().map(n -> n.name().length()).orElse(0);
            case JournalRecord.Truncated _, JournalRecord.Learned _, JournalRecord.Superseded _ ->
                    RECORD_HEADER_BYTES + 8;
            case JournalRecord.Committed _ -> RECORD_HEADER_BYTES + COMMITTED_BODY_BYTES;
            case JournalRecord.Reaccepted _ -> RECORD_HEADER_BYTES + REACCEPTED_BODY_BYTES;
            case JournalRecord.Repaired _ -> RECORD_HEADER_BYTES;
            case JournalRecord.Written written -> {
                long bytes = 0;
                for (Entry entry : written.entries()) bytes += entryBytes(entry);
                yield bytes;
            }
        };
    }

    static byte code(Entry.Kind kind) {
        return switch (kind) {
            case NO_OP -> 1;
            case COMMAND -> 2;
            case MEMBERSHIP -> 3;
        };
    }

    static Optional<Entry.Kind> entryKind(byte code) {
        return switch (code) {
            case 1 -> Optional.of(Entry.Kind.NO_OP);
            case 2 -> Optional.of(Entry.Kind.COMMAND);
            case 3 -> Optional.of(Entry.Kind.MEMBERSHIP);
            default -> Optional.empty();
        };
    }
}
