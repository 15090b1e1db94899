package io.quorate.simulation;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The minutes that {@code -Dquorate.minutes} gives a campaign. With a budget, a campaign runs seeds
 * until the time is up, and ignores its count of seeds. Thread-safe.
 */
public final class TimeBudget {

    private final Optional<Duration> limit;
    private final LongSupplier clock;
    private final long startNanos;
    private long lastNanos;
    private long longestNanos;
    private long begun;

    TimeBudget(Optional<Duration> limit, LongSupplier clock) {
        this.limit = limit;
        this.clock = clock;
        this.startNanos = clock.getAsLong();
        this.lastNanos = startNanos;
    }

    /** Starts the clock. */
    public static TimeBudget start() {
        Optional<Duration> limit =
                Optional.ofNullable(System.getProperty("quorate.minutes"))
                        .map(Long::parseLong)
                        .map(Duration::ofMinutes);
        return new TimeBudget(limit, System::nanoTime);
    }

    public boolean isSet() {
        return limit.isPresent();
    }

    /**
     * Whether to begin another step of the campaign, such as a seed. The first always begins. A
     * later one must fit into the budget, if it takes as long as the longest so far.
     *
     * @param count how many steps to run if there is no budget
     */
    public synchronized boolean allowsAnother(long count) {
        long now = clock.getAsLong();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
        boolean allows =
                limit.map(all -> begun == 0 || now - startNanos + longestNanos <= all.toNanos())
                        .orElse(begun < count);
        if (allows) begun++;
        return allows;
    }
}
