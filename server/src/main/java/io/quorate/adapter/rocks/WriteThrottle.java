package io.quorate.adapter.rocks;

import java.util.function.LongSupplier;

/**
 * Paces writes while RocksDB throttles them because compactions are behind. RocksDB delays each
 * write in proportion to the size of the previous write, even a refused one
 * (db/write_controller.cc). So each early retry renews the delay, and a writer that keeps retrying
 * early never succeeds. For the writing thread only.
 */
final class WriteThrottle {

    /** A throttled writer earns credit for a later burst while idle, but for at most this long. */
    private static final long CATCH_UP_NANOS_MAX = 10_000_000;

    private final LongSupplier bytesPerSecond;
    private final LongSupplier clock;
    private boolean isActive;
    private long lastBytes;
    private double owedBytes;
    private long owedAtNanos;

    /**
     * Creates a throttle that stays inactive until the store refuses a write. Only then does it ask
     * {@code bytesPerSecond} for the allowed rate, where 0 means no limit.
     */
    WriteThrottle(LongSupplier bytesPerSecond, LongSupplier clock) {
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
    }

    /** Whether it is too early for the next write. */
    boolean isWaiting() {
        if (!isActive) return false;
        double bytesPerNano = bytesPerSecond.getAsLong() / 1e9;
        long now = clock.getAsLong();
        double left = owedBytes - (now - owedAtNanos) * bytesPerNano;
        owedBytes = Math.max(left, -CATCH_UP_NANOS_MAX * bytesPerNano);
        owedAtNanos = now;
        isActive = bytesPerNano > 0;
        return isActive && owedBytes > 0;
    }

    void written(int bytes) {
        if (isActive) owedBytes += bytes;
        lastBytes = bytes;
    }

    /**
     * Records a refused write. The retry must wait as long as this write and the previous write
     * together would take at the allowed write rate.
     */
    void refused(int bytes) {
        isActive = true;
        owedBytes = (double) lastBytes + bytes;
        owedAtNanos = clock.getAsLong();
        lastBytes = bytes;
    }
}
