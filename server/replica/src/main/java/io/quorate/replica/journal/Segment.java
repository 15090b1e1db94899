package io.quorate.replica.journal;

/** An open segment file. Owned by the journal. */
final class Segment {

    final long number;
    final String name;
    final DiskFile file;
    final int bytes;
    final long batchIdentity;

    /** Whether the file may hold bytes of an earlier segment after this segment's last batch. */
    final boolean isReused;

    /** The offset at which the next batch is written. */
    int end = JournalFormat.SEGMENT_HEADER_BYTES;

    /** How many extents (runs of live entries) are in this segment. At 0 it is no longer needed. */
    int extents;

    Segment(String name, DiskFile file, SegmentHeader header) {
        this.number = header.number();
        this.name = name;
        this.file = file;
        this.bytes = header.bytes();
        this.batchIdentity = header.batchIdentity();
        this.isReused = header.isReused();
    }
}
