package io.quorate.replica.journal;

/**
 * The location of a run of one group's entries: a byte range of a segment. Each index from {@code
 * first} to {@code last} occurs exactly once among the group's records in that range.
 */
final class Extent {

    final Segment segment;

    /** The offset of the batch that contains the first record. */
    final int batchAt;

    /** The start offset of the extent's byte range. {@code recordsTo} is the end offset. */
    final int recordsFrom;

    int recordsTo;

    long first;
    long last;

    Extent(Segment segment, int batchAt, int recordsFrom, int recordsTo, long first, long last) {
        this.segment = segment;
        this.batchAt = batchAt;
        this.recordsFrom = recordsFrom;
        this.recordsTo = recordsTo;
        this.first = first;
        this.last = last;
    }

    /** An extent that covers the same bytes of the segment, but only some of the log indexes. */
    Extent part(long from, long to) {
        return new Extent(segment, batchAt, recordsFrom, recordsTo, from, to);
    }
}
