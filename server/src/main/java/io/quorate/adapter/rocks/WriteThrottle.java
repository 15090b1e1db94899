package io.quorate.adapter.rocks;

import java.util.function.LongSupplier;

/**
 * Paces writes while RocksDB throttles them because compactions are behind. RocksDB delays each
 * write in proportion to the previous write's size, even if it refused that previous write
 * (db/write_controller.cc). So a retry that comes too early is refused and restarts the delay, and
 * a writer that always retries early never succeeds. For the writing thread only.
 */
final class WriteThrottle {

    /** Idle time earns a throttled writer a later burst. At most this much idle time counts. */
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
     * Records that the store refused a write. The delay before the retry is the size of this write
     * plus the size of the previous write, divided by the allowed write rate.
     */
    void refused(int bytes) {
        isActive = true;
        owedBytes = (double) lastBytes + bytes;
        owedAtNanos = clock.getAsLong();
        lastBytes = bytes;
    }
}
