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

    /** A group may hold the budget divided by this, even if others have used the budget up. */
    private static final int GUARANTEED_DIVISOR = 32;

    private final long bytesMax;
    private final AtomicLong held;
    private final LongAdder refused;

    /** The part of {@code held} that was charged through this share. */
    private final AtomicLong own = new AtomicLong();

    private final long guaranteed;

    RequestBudget(long bytesMax) {
        this(bytesMax, new AtomicLong(), new LongAdder(), 0);
    }

    private RequestBudget(long bytesMax, AtomicLong held, LongAdder refused, long guaranteed) {
        this.bytesMax = bytesMax;
        this.held = held;
        this.refused = refused;
        this.guaranteed = guaranteed;
    }

    /** A view of this budget for one group's calls, which keeps a little room for them. */
    public RequestBudget newShare() {
        return new RequestBudget(bytesMax, held, refused, bytesMax / GUARANTEED_DIVISOR);
    }

    /** Charges bytes until they are released. Over budget, still charges them but returns false. */
    public boolean acquire(long bytes) {
        long all = charge(bytes);
        return all <= bytesMax || isGuaranteed(all);
    }

    /** Returns the node's new total. */
    private long charge(long bytes) {
        if (guaranteed > 0) own.addAndGet(bytes);
        return held.addAndGet(bytes);
    }

    private boolean isGuaranteed(long all) {
        return guaranteed > 0 && own.get() <= guaranteed && isWithinMargin(all);
    }

    private boolean isWithinMargin(long all) {
        return all - bytesMax <= bytesMax / 2;
    }

    /**
     * Charges a parsed request's memory, all or nothing. The total may reach 1.5 times the budget.
     * This margin lets the largest valid batch fit when nothing else is charged.
     */
    boolean tryAcquireWhole(long bytes) {
        long all = charge(bytes);
        if (isGuaranteed(all) || (all - bytes <= bytesMax && isWithinMargin(all))) return true;
        release(bytes);
        return false;
    }

    public void release(long bytes) {
        charge(-bytes);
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
