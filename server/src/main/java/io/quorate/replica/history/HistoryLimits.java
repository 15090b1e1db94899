package io.quorate.replica.history;

/**
 * How much history to keep, and how fast to remove the rest.
 *
 * @param retention how much history to keep
 * @param pageRows how many changes one batch handles, which bounds the time that it takes on the
 *     loop
 * @param pageNanos the least time between two batches
 * @param rangeRows how many changes are removed as one range. After a crash up to this many are
 *     visited again, and the disk space of this many is freed at once
 */
public record HistoryLimits(
        HistoryRetention retention, int pageRows, long pageNanos, int rangeRows) {

    /** About 50,000 changes a second, in batches that take a fraction of a millisecond. */
    public static HistoryLimits defaults() {
        return new HistoryLimits(new HistoryRetention.Forever(), 256, 5_000_000, 1 << 14);
    }

    /** The same limits with another retention. */
    public HistoryLimits withRetention(HistoryRetention other) {
        return new HistoryLimits(other, pageRows, pageNanos, rangeRows);
    }
}
