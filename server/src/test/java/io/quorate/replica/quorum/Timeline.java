package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.simulation.Scheduler;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The simulated time, its events, and all randomness of one run. */
final class Timeline {

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long EVENTS_MAX = 500_000;

    final SplittableRandom random;

    private final Scheduler scheduler;
    private final boolean traces = Boolean.getBoolean("quorum.trace");

    Timeline(long seed) {
        this(new Scheduler(), new SplittableRandom(seed));
    }

    Timeline(Scheduler scheduler, SplittableRandom random) {
        this.scheduler = scheduler;
        this.random = random;
    }

    long nanos() {
        return scheduler.nowNanos();
    }

    long millis() {
        return nanos() / NANOS_PER_MILLI;
    }

    void at(long when, Runnable work) {
        scheduler.at(when, work);
    }

    /** At a random time within so many milliseconds. */
    void within(long millis, Runnable work) {
        at(nanos() + random.nextLong(millis * NANOS_PER_MILLI), work);
    }

    void pass(long millis) {
        reaches(millis, () -> false);
    }

    /** Also runs a check after each event. */
    void pass(long millis, Runnable check) {
        reaches(
                millis,
                () -> {
                    check.run();
                    return false;
                });
    }

    /** Runs until something holds, or for so many milliseconds. */
    boolean reaches(long millis, BooleanSupplier goal) {
        long end = nanos() + millis * NANOS_PER_MILLI;
        while (!goal.getAsBoolean()) {
            assertTrue(scheduler.happened() < EVENTS_MAX, "the run does not come to rest");
            if (!scheduler.nextUntil(end)) return false;
        }
        return true;
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    void trace(Supplier<String> line) {
        if (traces) System.out.println(millis() + " " + line.get());
    }
}
