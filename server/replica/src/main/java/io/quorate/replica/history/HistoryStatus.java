package io.quorate.replica.history;

/**
 * A replica's progress in removing compacted history.
 *
 * @param compacted the first revision that can be read; 0 if nothing was ever compacted
 * @param removed the rows before this revision are gone; removal is complete when it equals {@code
 *     compacted}
 * @param rows how many changes were removed since the process started
 */
public record HistoryStatus(long compacted, long removed, long rows) {}
