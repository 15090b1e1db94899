package io.quorate.deploy.harness;

/** Counts acknowledged writes, and measures the longest gap between two of them. Thread-safe. */
public final class WriteGaps {

    private long lastNanos = System.nanoTime();
    private long longestNanos;
    private long writes;

    /** The statistics since the last {@link #take}. */
    public record Window(long writes, double longestMillis) {}

    /** A write is acknowledged now. */
    synchronized void acknowledged() {
        updateLongest();
        lastNanos = System.nanoTime();
        writes++;
    }

    /** Returns and resets the statistics. A gap that still lasts counts up to now. */
    public synchronized Window take() {
        updateLongest();
        var window = new Window(writes, longestNanos / 1e6);
        longestNanos = 0;
        writes = 0;
        return window;
    }

    private void updateLongest() {
        longestNanos = Math.max(longestNanos, System.nanoTime() - lastNanos);
    }
}
