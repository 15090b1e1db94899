package io.quorate.replica.journal;

/**
 * The sizes of a journal.
 *
 * @param segmentBytes the size of a segment file, which is allocated before use. Existing segments
 *     may have other sizes
 * @param batchBytesMax the largest batch, which is one append and one fsync. It bounds the buffer
 *     and the time of an fsync. No record may be larger
 */
public record JournalLimits(int segmentBytes, int batchBytesMax) {

    public JournalLimits {
        if (batchBytesMax < 256 || segmentBytes < 4L * batchBytesMax) {
            String rule = "a segment holds at least four batches, a batch at least 256 bytes: ";
            throw new IllegalArgumentException(rule + segmentBytes + ", " + batchBytesMax);
        }
    }

    /**
     * The bytes reserved at the end of each segment for checkpoints, which must be written before
     * old segments are deleted. So deletion works even if the disk is too full for a new segment.
     * About twenty checkpoints of the largest size fit.
     */
    int reserveBytes() {
        return Math.min(256 << 10, segmentBytes / 8);
    }

    /** The page size to which writes are padded. Only the tiny segments of tests have less. */
    int pageBytes() {
        return Math.min(JournalFormat.PAGE_BYTES, segmentBytes / 32);
    }
}
