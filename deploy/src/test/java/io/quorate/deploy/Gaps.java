package io.quorate.deploy;

/**
 * Counts acknowledged writes, and measures the longest gap between two of them. Thread-safe.
 */
public final class Gaps {

    private long lastNanos = System.nanoTime();
    private long longestNanos;
    private long writes;

    /** The statistics since the last {@link #take}. */
    public record Window(long writes, double longestMillis) {}

    /** A write is acknowledged now. */
    synchronized void acknowledged() {
        look();
        lastNanos = System.nanoTime();
        writes++;
    }

    /**
     * Returns and resets the statistics. A gap that still lasts counts up to now.
     */
    public synchronized Window take() {
        look();
        var window = new Window(writes, longestNanos / 1e6);
        longestNanos = 0;
        writes = 0;
        return window;
    }

    private void look() {
        longestNanos = Math.max(longestNanos, System.nanoTime() - lastNanos);
    }
}
