package io.quorate.replica.snapshot;

import io.quorate.core.Alarm;

/**
 * A token bucket that limits bytes per second. Unused bytes count for a tenth of a second, so that no burst follows a
 * pause. A single request may use more than is left, and the next one then waits until that is made
 * up for.
 *
 * <p>Groups may share a rate. Each waits only for what all had spent at its own last request, so
 * they take turns. One loop owns them all, but any thread may make {@link #another}.
 */
public final class ByteRate {

    private static final class Account {
        private final long bytesPerSecond;
        private final long leftMax;
        private long earned;
        private long spent;
        private long refilledNanos;
        private boolean hasBegun;

        Account(long bytesPerSecond, long leastBytes) {
            this.bytesPerSecond = bytesPerSecond;
            this.leftMax = Math.max(leastBytes, bytesPerSecond / 10);
            this.earned = leastBytes;
        }
    }

    private final Account all;
    private long awaited;

    /**
     * An unused rate.
     *
     * @param leastBytes what may always be used at once after a long pause
     */
    public ByteRate(long bytesPerSecond, long leastBytes) {
        this(new Account(bytesPerSecond, leastBytes));
    }

    private ByteRate(Account all) {
        this.all = all;
    }

    /** The same rate, for another group. */
    public ByteRate another() {
        return new ByteRate(all);
    }

    /** Starts the clock, unless it runs already. */
    public void begin(long nowNanos) {
        if (!all.hasBegun) all.refilledNanos = nowNanos;
        all.hasBegun = true;
    }

    /** Adds the bytes for the time since the last call. */
    public void refill(long nowNanos) {
        double more = (nowNanos - all.refilledNanos) / 1e9 * all.bytesPerSecond;
        if (more < 1) return;
        all.refilledNanos = nowNanos;
        all.earned += Math.min((long) more, all.spent + all.leftMax - all.earned);
    }

    /** Whether nothing may be used now. */
    public boolean isSpent() {
        return all.earned <= awaited;
    }

    /** Sets the alarm to a time at which {@link #refill} leaves something to use. */
    public void arm(Alarm alarm) {
        long owedMillis = (long) ((1 + awaited - all.earned) * 1e3 / all.bytesPerSecond) + 1;
        alarm.at(all.refilledNanos + owedMillis * 1_000_000);
    }

    /** Uses this many bytes. */
    public void spend(long bytes) {
        all.spent += bytes;
        awaited = all.spent;
    }
}
