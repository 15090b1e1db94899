package io.quorate.replica.journal;

/** An open segment file. Owned by the journal. */
final class Segment {

    final long number;
    final String name;
    final DiskFile file;
    final int bytes;

    /** Where the next batch goes. */
    int end = JournalFormat.SEGMENT_HEADER_BYTES;

    /**
     * How many extents of the groups' indexes are in it. If there are none, the segment is not
     * needed.
     */
    int extents;

    Segment(long number, String name, DiskFile file, int bytes) {
        this.number = number;
        this.name = name;
        this.file = file;
        this.bytes = bytes;
    }
}
