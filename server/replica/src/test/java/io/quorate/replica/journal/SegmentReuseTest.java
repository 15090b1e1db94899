package io.quorate.replica.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/** A reused file still has the batches and the end marker of an earlier segment. */
class SegmentReuseTest {

    private static final GroupId G1 = new GroupId(1);
    private static final JournalLimits SMALL = new JournalLimits(4 << 10, 1 << 10);
    private static final int PAYLOAD_BYTES = 100;

    private final MemoryDisk disk = new MemoryDisk(1);
    private final Journal journal;
    private final String last;

    SegmentReuseTest() throws Exception {
        journal = Journal.open(disk, SMALL);
        ReusedSegments.prepare(journal, 2, PAYLOAD_BYTES);
        last = JournalFormat.segmentName(journal.currentSegment());
        assertEquals(List.of(last), ReusedSegments.names(disk));
        assertTrue(ReusedSegments.isLastReused(disk));
    }

    @Test
    void aRestartIgnoresTheOldBytesAndDeletesTheSpares() throws Exception {
        write(journal, 1, PAYLOAD_BYTES);
        byte[] before = disk.rawBytes(last).clone();
        assertEquals(List.of(entry(1, PAYLOAD_BYTES)), recovered(disk));
        assertArrayEquals(before, disk.rawBytes(last));
        assertEquals(SMALL.segmentBytes(), disk.bytes());
    }

    /** Old batches must not replace the lost ones, because they have older votes. */
    @Test
    void aSegmentWithOnlyOldBatchesIsRefused() throws Exception {
        int from = JournalFormat.SEGMENT_HEADER_BYTES;
        Arrays.fill(disk.rawBytes(last), from, 1024, (byte) 0);
        var refused = assertThrows(JournalCorruptException.class, () -> Journal.open(disk, SMALL));
        assertTrue(refused.getMessage().contains("the first batch"), "" + refused);
    }

    /**
     * Only the bytes before a position reach the disk, or only those after it. The old batches
     * below them are tried at every alignment, so old and new headers and trailers mix in all ways.
     */
    @Test
    void aBatchTornOverOldBatchesIsCut() throws Exception {
        byte[] old = disk.rawBytes(last).clone();
        write(journal, 1, PAYLOAD_BYTES);
        byte[] whole = disk.rawBytes(last);
        int from = Arrays.mismatch(old, whole) & ~7;
        int bytes =
                JournalFormat.batchBytes(
                        JournalFormat.BATCH_HEADER_BYTES
                                + JournalFormat.entryBytes(entry(1, PAYLOAD_BYTES)));
        for (int shift = 0; shift < bytes; shift += 8) {
            for (int torn = 1; torn < bytes; torn++) {
                for (int[] lost : new int[][] {{0, torn}, {torn, bytes}}) {
                    // A lost beginning ends at a sector's boundary, which is never inside a word.
                    if (lost[0] == 0 && torn % 8 != 0) continue;
                    var damaged = disk.copy(1);
                    byte[] file = damaged.rawBytes(last);
                    System.arraycopy(
                            old, 2048 + shift + lost[0], file, from + lost[0], lost[1] - lost[0]);
                    if (Arrays.equals(whole, file)) continue;
                    assertEquals(
                            List.of(), recovered(damaged), shift + ", " + Arrays.toString(lost));
                }
            }
        }
    }

    /** Otherwise the next write, if torn as well, could complete the torn batch. */
    @Test
    void aTornBatchIsErasedUpToItsTrailer() throws Exception {
        byte[] old = disk.rawBytes(last).clone();
        write(journal, 1, PAYLOAD_BYTES);
        byte[] file = disk.rawBytes(last);
        int from = Arrays.mismatch(old, file) & ~7;
        int length =
                ByteBuffer.wrap(file)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .getInt(from + JournalFormat.BATCH_LENGTH);
        int bytes = JournalFormat.batchBytes(JournalFormat.BATCH_HEADER_BYTES + length);
        System.arraycopy(old, from, file, from, JournalFormat.BATCH_HEADER_BYTES);
        assertEquals(List.of(), recovered(disk));
        assertArrayEquals(new byte[bytes], Arrays.copyOfRange(file, from, from + bytes));
    }

    /** A write that covers only a part of an uncached page makes the system read that page. */
    @Test
    void aBatchOverwritesAllOfEachPageThatItBegins() throws Exception {
        int page = SMALL.pageBytes();
        for (int index = 1; index <= 12; index++) {
            byte[] file = disk.rawBytes(last);
            int begun = Math.ceilDiv(endOfBatches(file), page) * page;
            Arrays.fill(file, begun, file.length, (byte) -1);
            write(journal, index, 13 * index);
            int end = endOfBatches(file);
            int pageEnd = Math.ceilDiv(end, page) * page;
            assertArrayEquals(new byte[pageEnd - end], Arrays.copyOfRange(file, end, pageEnd));
            assertEquals(-1, file[pageEnd]);
        }
    }

    @Test
    void aFileOfAnotherSizeIsNotReused() throws Exception {
        try (Journal larger = Journal.open(disk, new JournalLimits(8 << 10, 1 << 10))) {
            larger.limitSpares(2);
            int index = 0;
            while (larger.currentSegment() == journal.currentSegment()) write(larger, ++index, 500);
            larger.release(G1, index);
            assertEquals(8 << 10, disk.bytes());
            assertFalse(ReusedSegments.isLastReused(disk));
        }
    }

    private static int endOfBatches(byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
        int at = JournalFormat.SEGMENT_HEADER_BYTES;
        long identity = bytes.getLong(at + JournalFormat.BATCH_IDENTITY);
        while (bytes.getLong(at + JournalFormat.BATCH_IDENTITY) == identity) {
            int length = bytes.getInt(at + JournalFormat.BATCH_LENGTH);
            at += JournalFormat.batchBytes(JournalFormat.BATCH_HEADER_BYTES + length);
        }
        return at;
    }

    private static List<Entry> recovered(MemoryDisk from) throws Exception {
        try (Journal opened = Journal.open(from, SMALL)) {
            assertEquals(List.of(), opened.holes());
            return opened.recovered(G1, LogId.NONE).tail();
        }
    }

    private static void write(Journal to, int index, int payloadBytes) throws Exception {
        var written = new JournalRecord.Written(List.of(entry(index, payloadBytes)));
        to.write(List.of(new GroupAppend(G1, List.of(written))));
    }

    private static Entry entry(int index, int payloadBytes) {
        return Entry.command(1, index, Bytes.utf8("v".repeat(payloadBytes)));
    }
}
