package io.quorate.core.state;

import io.quorate.core.command.Limits;

/**
 * Bounds the cost of one apply batch, by counting the bytes of rows that its entries have touched. Everything that they
 * delete, read or return is in memory at some time before the batch is written. So when the count
 * reaches its limit, the batch ends after the current entry. The outcome of an entry does not
 * depend on where a batch ends.
 */
final class BatchWork {

    /**
     * The memory that a row takes beside its bytes: objects in the tables of a batch, and a step.
     */
    private static final int ROW_BYTES = 128;

    private static final int REMOVED_ROW_BYTES = ROW_BYTES / 4;

    private long bytes;

    void begin() {
        bytes = 0;
    }

    /** Counts a row of this size that was read, or found to be missing. */
    void look(int size) {
        bytes += ROW_BYTES + size;
    }

    /** Counts the tombstones that a scan has skipped. */
    void pass(long removed) {
        bytes += removed * REMOVED_ROW_BYTES;
    }

    /** How many tombstones a scan skips at the cost of one row of this size. */
    static long asRemovedRows(int size) {
        return ((long) ROW_BYTES + size) / REMOVED_ROW_BYTES;
    }

    long bytes() {
        return bytes;
    }

    /** Whether the next entry belongs to the next batch. */
    boolean isFull() {
        return bytes >= Limits.APPLY_WORK_BYTES_MAX;
    }
}
