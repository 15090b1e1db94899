package io.quorate.replica.history;

/**
 * How much history to keep, and how fast to purge the rest.
 *
 * @param pageRows the changes per batch, which bounds the batch's time on the event loop
 * @param pageNanos the least time between two batches
 * @param rangeRows the changes per range delete, whose disk space is freed together. After a crash,
 *     up to this many are visited again
 */
public record HistoryLimits(
        HistoryRetention retention, int pageRows, long pageNanos, int rangeRows) {

    /** Limits that purge about 50,000 old changes per second, in batches of under a millisecond. */
    public static HistoryLimits of(HistoryRetention retention) {
        return new HistoryLimits(retention, 256, 5_000_000, 1 << 14);
    }
}
