package io.quorate.adapter.rocks;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps RocksDB open during calls, because the process crashes if RocksDB is freed under a call.
 * All threads share it. A call acquires the guard and releases it. Closing refuses new calls, and waits until the active ones have ended.
 */
final class Leases {

    private static final int CLOSED = 1 << 30;

    private final AtomicInteger out = new AtomicInteger();
    private volatile Thread closer;

    /** Acquires the guard. Returns false if the store is closed. */
    boolean tryTake() {
        if (out.incrementAndGet() < CLOSED) return true;
        giveBack();
        return false;
    }

    /** Acquires the guard. */
    void take() {
        if (!tryTake()) throw new IllegalStateException("the store is closed");
    }

    /** Releases the guard. */
    void giveBack() {
        if (out.decrementAndGet() == CLOSED) LockSupport.unpark(closer);
    }

    /**
     * Refuses new calls, and waits until the active ones have ended.
     *
     * @return false if it was already closed
     */
    boolean close() {
        closer = Thread.currentThread();
        int before = out.getAndUpdate(count -> count | CLOSED);
        if ((before & CLOSED) != 0) return false;
        while (out.get() != CLOSED) LockSupport.park(this);
        return true;
    }
}
