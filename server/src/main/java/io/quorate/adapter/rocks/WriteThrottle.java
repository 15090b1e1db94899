package io.quorate.adapter.rocks;

import java.util.function.LongSupplier;

/**
 * Keeps writes within the rate that RocksDB allows while its compactions are behind. RocksDB
 * charges each write for the one before it, even if it has refused that (db/write_controller.cc).
 * So a writer that tries again too early never gets through. For the thread that writes.
 */
final class WriteThrottle {

    /** A writer that comes late may make up for this much time. */
    private static final long CATCH_UP_NANOS_MAX = 10_000_000;

    private final LongSupplier bytesPerSecond;
    private final LongSupplier clock;
    private boolean isActive;
    private long lastBytes;
    private double owedBytes;
    private long owedAtNanos;

    /**
     * @param bytesPerSecond the allowed rate; 0 if there is no limit. Asked only after a refusal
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

    /** The write before was not paid for, and the next try will be charged for this one. */
    void refused(int bytes) {
        isActive = true;
        owedBytes = (double) lastBytes + bytes;
        owedAtNanos = clock.getAsLong();
        lastBytes = bytes;
    }
}
