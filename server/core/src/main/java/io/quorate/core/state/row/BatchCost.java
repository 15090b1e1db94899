package io.quorate.core.state.row;

import io.quorate.core.command.Limits;

/**
 * Bounds the cost of one apply batch, by counting the bytes of rows that its entries have touched.
 * Everything that they delete, read or return is in memory at some time before the batch is
 * written. So when the count reaches its limit, the batch ends after the current entry. The outcome
 * of an entry does not depend on where a batch ends.
 */
public final class BatchCost {

    /** The fixed cost charged for each row, for its objects in the batch and its processing. */
    private static final int ROW_BYTES = 128;

    private static final int TOMBSTONE_BYTES = ROW_BYTES / 4;

    private long bytes;

    public void begin() {
        bytes = 0;
    }

    /** Counts a row of this size that was read, or found to be missing. */
    public void countRow(int size) {
        bytes += ROW_BYTES + size;
    }

    /** Counts work other than rows, given as the number of row bytes that would take as long. */
    public void countWork(int asBytes) {
        bytes += asBytes;
    }

    /** Counts the tombstones that a scan has skipped. */
    void countTombstones(long removed) {
        bytes += removed * TOMBSTONE_BYTES;
    }

    /** How many tombstones cost as much to skip as a row of this size costs to read. */
    public static long asTombstones(int size) {
        return ((long) ROW_BYTES + size) / TOMBSTONE_BYTES;
    }

    public long bytes() {
        return bytes;
    }

    /** Whether the batch has reached its limit, and must end before the next entry. */
    public boolean isFull() {
        return bytes >= Limits.APPLY_WORK_BYTES_MAX;
    }
}
