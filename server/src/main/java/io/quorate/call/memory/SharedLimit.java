package io.quorate.call.memory;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts something that a node may have only so many of. A share may take three quarters of what
 * the others leave, so that one group cannot use the limit up. Thread-safe.
 */
public final class SharedLimit {

    /** A share gets no more once it holds this many times what is free. */
    static final int HELD_PER_FREE = 3;

    private final AtomicInteger all;

    /** What this share holds. Empty if this is the whole limit. */
    private final Optional<AtomicInteger> own;

    SharedLimit() {
        this(new AtomicInteger(), Optional.empty());
    }

    private SharedLimit(AtomicInteger all, Optional<AtomicInteger> own) {
        this.all = all;
        this.own = own;
    }

    SharedLimit newShare() {
        return new SharedLimit(all, Optional.of(new AtomicInteger()));
    }

    /** Counts one more in any case, and returns whether a limit of {@code max} allows it. */
    public boolean acquire(int max) {
        int free = max - all.getAndIncrement();
        int held = own.map(AtomicInteger::getAndIncrement).orElse(0);
        return held < HELD_PER_FREE * free;
    }

    public void release() {
        all.decrementAndGet();
        own.ifPresent(AtomicInteger::decrementAndGet);
    }

    /** The count of the whole node. */
    public int held() {
        return all.get();
    }
}
