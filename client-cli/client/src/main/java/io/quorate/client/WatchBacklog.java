package io.quorate.client;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Flow control for a watch: counts the bytes of updates that wait for the user's code. Thread-safe.
 */
final class WatchBacklog {

    /** How many bytes may wait before the watch stops asking for more. */
    private static final long BYTES_MAX = 4L << 20;

    private final AtomicLong bytes = new AtomicLong();

    boolean hasCapacity() {
        return bytes.get() < BYTES_MAX;
    }

    void add(WatchUpdate update) {
        bytes.addAndGet(update.bytes());
    }

    /** Removes an update. Returns true if that brings the backlog below its limit again. */
    boolean remove(WatchUpdate update) {
        long left = bytes.addAndGet(-update.bytes());
        return left < BYTES_MAX && left + update.bytes() >= BYTES_MAX;
    }
}
