package io.quorate.call.memory;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the memory of requests under overload. It counts the bytes of all requests that have
 * arrived, whole or in part, and have no response yet. A request is refused only once the total is
 * over the limit, so the total may exceed the limit by one message. Safe to share between threads.
 */
public final class RequestBudget {

    /**
     * A request up to this size is accepted even if the budget is used up, unless parsing makes it
     * much larger. The limit on open calls bounds the total memory of these small requests.
     */
    static final int SMALL_BYTES_MAX = 1 << 10;

    private final long bytesMax;
    private final AtomicLong held = new AtomicLong();
    private final LongAdder refused = new LongAdder();

    RequestBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Charges bytes until they are released. Over budget, still charges them but returns false. */
    public boolean acquire(long bytes) {
        return held.addAndGet(bytes) <= bytesMax;
    }

    /**
     * Charges a parsed request's memory, all or nothing. The total may reach 1.5 times the budget.
     * This margin lets the largest valid batch fit when nothing else is charged.
     */
    boolean tryAcquireWhole(long bytes) {
        long before = held.getAndAdd(bytes);
        if (before <= bytesMax && before + bytes - bytesMax <= bytesMax / 2) return true;
        release(bytes);
        return false;
    }

    public void release(long bytes) {
        held.addAndGet(-bytes);
    }

    public long bytesMax() {
        return bytesMax;
    }

    public long held() {
        return held.get();
    }

    public void countRefusal() {
        refused.increment();
    }

    public long refused() {
        return refused.sum();
    }
}
