package io.quorate.adapter.metrics;

import java.util.Arrays;

/**
 * Samples the log's length over time, so that a replica's lag in entries can also be shown in
 * seconds and in bytes. It keeps a bounded number of samples: many recent ones, and fewer older
 * ones. Safe to share between threads.
 */
final class LogGrowthTracker {

    static final int SAMPLES_MAX = 512;

    static final long INTERVAL_NANOS = 50_000_000;

    private final long[] nanos = new long[SAMPLES_MAX];
    private final long[] indexes = new long[SAMPLES_MAX];
    private final long[] bytes = new long[SAMPLES_MAX];
    private int count;
    private long recordedNanos;

    synchronized boolean isDue(long nowNanos) {
        return count == 0 || nowNanos - recordedNanos >= INTERVAL_NANOS;
    }

    /** Records the log's last index and the total bytes ever written to the journal. */
    synchronized void record(long nowNanos, long lastIndex, long journalBytes) {
        recordedNanos = nowNanos;
        while (count > 0 && indexes[count - 1] > lastIndex) count--;
        if (count > 0 && indexes[count - 1] == lastIndex) {
            bytes[count - 1] = Math.max(bytes[count - 1], journalBytes);
            return;
        }
        if (count == SAMPLES_MAX) thinOut(nowNanos);
        nanos[count] = nowNanos;
        indexes[count] = lastIndex;
        bytes[count] = journalBytes;
        count++;
    }

    /**
     * Drops the sample that leaves the smallest gap in time, relative to that sample's age. So old
     * samples end up further apart than recent ones.
     */
    private void thinOut(long nowNanos) {
        int least = 1;
        double leastMissed = Double.MAX_VALUE;
        for (int i = 1; i < count - 1; i++) {
            double missed = (double) (nanos[i + 1] - nanos[i - 1]) / (nowNanos - nanos[i]);
            if (missed >= leastMissed) continue;
            least = i;
            leastMissed = missed;
        }
        count--;
        System.arraycopy(nanos, least + 1, nanos, least, count - least);
        System.arraycopy(indexes, least + 1, indexes, least, count - least);
        System.arraycopy(bytes, least + 1, bytes, least, count - least);
    }

    /** The age in seconds of the first log entry after an index; 0 if there is no such entry. */
    synchronized double secondsSince(long index, long nowNanos) {
        int first = firstAfter(index);
        return first == count ? 0 : Math.max(0, nowNanos - nanos[first]) / 1e9;
    }

    /** About how many bytes were written to the journal after an index; 0 if there were none. */
    synchronized long bytesSince(long index) {
        int first = firstAfter(index);
        return first == count ? 0 : bytes[count - 1] - bytes[Math.max(0, first - 1)];
    }

    private int firstAfter(long index) {
        int found = Arrays.binarySearch(indexes, 0, count, index);
        return found >= 0 ? found + 1 : -found - 1;
    }
}
