package io.quorate.adapter.rocks;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps RocksDB open during calls, because freeing it in mid-call crashes the process. Each call
 * holds the guard. Closing refuses new calls, and waits for the active ones. Thread-safe.
 */
final class CloseGuard {

    private static final int CLOSED = 1 << 30;

    private final AtomicInteger activeCalls = new AtomicInteger();
    private volatile Thread closer;

    /** Acquires the guard. Returns false if the store is closed. */
    boolean tryAcquire() {
        if (activeCalls.incrementAndGet() < CLOSED) return true;
        release();
        return false;
    }

    void acquire() {
        if (!tryAcquire()) throw new IllegalStateException("the store is closed");
    }

    void release() {
        if (activeCalls.decrementAndGet() == CLOSED) LockSupport.unpark(closer);
    }

    /** Refuses new calls, and waits for the active ones to end. Returns false if already closed. */
    boolean close() {
        closer = Thread.currentThread();
        int before = activeCalls.getAndUpdate(count -> count | CLOSED);
        if ((before & CLOSED) != 0) return false;
        while (activeCalls.get() != CLOSED) LockSupport.park(this);
        return true;
    }
}
