package io.quorate.replica.snapshot;

import io.quorate.core.Alarm;

/**
 * Limits a rate of bytes. Unused bytes count for a tenth of a second, so that no burst follows a
 * pause. A single request may use more than is left, and the next one then waits until that is made
 * up for. Owned by one loop.
 */
public final class ByteRate {

    private final long bytesPerSecond;
    private final long leftMax;
    private long left;
    private long refilledNanos;

    /**
     * An unused rate.
     *
     * @param leastBytes what may always be used at once after a long pause
     */
    public ByteRate(long bytesPerSecond, long leastBytes) {
        this.bytesPerSecond = bytesPerSecond;
        this.leftMax = Math.max(leastBytes, bytesPerSecond / 10);
        this.left = leastBytes;
    }

    /** Starts the clock. */
    public void begin(long nowNanos) {
        refilledNanos = nowNanos;
    }

    /** Adds the bytes for the time since the last call. */
    public void refill(long nowNanos) {
        double earned = (nowNanos - refilledNanos) / 1e9 * bytesPerSecond;
        if (earned < 1) return;
        refilledNanos = nowNanos;
        left = (long) Math.min(left + earned, (double) leftMax);
    }

    /** Whether nothing may be used now. */
    public boolean isSpent() {
        return left <= 0;
    }

    /** Sets the alarm to a time at which {@link #refill} leaves something to use. */
    public void arm(Alarm alarm) {
        long owedMillis = (long) ((1 - left) * 1e3 / bytesPerSecond) + 1;
        alarm.at(refilledNanos + owedMillis * 1_000_000);
    }

    /** Uses this many bytes. */
    public void spend(long bytes) {
        left -= bytes;
    }
}
