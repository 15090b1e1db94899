package io.quorate.replica.journal;

/** An open segment file. Owned by the journal. */
final class Segment {

    final long number;
    final String name;
    final DiskFile file;
    final int bytes;

    /** The offset at which the next batch is written. */
    int end = JournalFormat.SEGMENT_HEADER_BYTES;

    /** How many extents (runs of live entries) are in this segment. At 0 it is no longer needed. */
    int extents;

    Segment(long number, String name, DiskFile file, int bytes) {
        this.number = number;
        this.name = name;
        this.file = file;
        this.bytes = bytes;
    }
}
