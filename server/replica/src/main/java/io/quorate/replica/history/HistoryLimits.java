package io.quorate.replica.history;

/**
 * How much history to keep, and how fast to purge the rest.
 *
 * @param pageRows how many changes one batch purges; this bounds its time on the event loop
 * @param pageNanos the least time between two batches
 * @param rangeRows how many changes one range delete covers. Their disk space is freed together.
 *     After a crash, the purge processes up to this many changes again
 */
public record HistoryLimits(
        HistoryRetention retention, int pageRows, long pageNanos, int rangeRows) {

    /** Limits that purge about 50,000 old changes per second, in batches of under a millisecond. */
    public static HistoryLimits of(HistoryRetention retention) {
        return new HistoryLimits(retention, 256, 5_000_000, 1 << 14);
    }
}
