package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.replica.Scheduler;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The simulated time, its events, and all randomness of one run. */
public final class Timeline {

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long EVENTS_MAX = 500_000;

    public final SplittableRandom random;

    private final Scheduler scheduler;
    private final long eventsMax;
    private final boolean traces = Boolean.getBoolean("quorum.trace");

    public Timeline(long seed) {
        this(new Scheduler(), new SplittableRandom(seed), EVENTS_MAX);
    }

    Timeline(Scheduler scheduler, SplittableRandom random, long eventsMax) {
        this.scheduler = scheduler;
        this.eventsMax = eventsMax;
        this.random = random;
    }

    public long nanos() {
        return scheduler.nowNanos();
    }

    public long millis() {
        return nanos() / NANOS_PER_MILLI;
    }

    public void at(long when, Runnable work) {
        scheduler.at(when, work);
    }

    /** At a random time within so many milliseconds. */
    public void within(long millis, Runnable work) {
        at(nanos() + random.nextLong(millis * NANOS_PER_MILLI), work);
    }

    public void advance(long millis) {
        runUntil(millis, () -> false);
    }

    /** Also runs a check after each event. */
    void advance(long millis, Runnable check) {
        runUntil(
                millis,
                () -> {
                    check.run();
                    return false;
                });
    }

    /** Runs until something holds, or for so many milliseconds. */
    public boolean runUntil(long millis, BooleanSupplier goal) {
        long end = nanos() + millis * NANOS_PER_MILLI;
        while (!goal.getAsBoolean()) {
            assertTrue(scheduler.happened() < eventsMax, "the run does not come to rest");
            if (!scheduler.nextUntil(end)) return false;
        }
        return true;
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    public <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    void trace(Supplier<String> line) {
        if (traces) System.out.println(millis() + " " + line.get());
    }
}
