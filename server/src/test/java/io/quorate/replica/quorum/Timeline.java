package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The simulated time, its events, and all chance of one run. */
final class Timeline {

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long EVENTS_MAX = 500_000;

    private record Event(long nanos, long order, Runnable work) {}

    final SplittableRandom random;

    private final Queue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
    private final boolean traces = Boolean.getBoolean("quorum.trace");
    private long nanos;
    private long order;

    Timeline(long seed) {
        random = new SplittableRandom(seed);
    }

    long nanos() {
        return nanos;
    }

    long millis() {
        return nanos / NANOS_PER_MILLI;
    }

    void at(long when, Runnable work) {
        assertTrue(order < EVENTS_MAX, "the run does not come to rest");
        events.add(new Event(when, order++, work));
    }

    /** At a random time within so many milliseconds. */
    void within(long millis, Runnable work) {
        at(nanos + random.nextLong(millis * NANOS_PER_MILLI), work);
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
        long end = nanos + millis * NANOS_PER_MILLI;
        while (!goal.getAsBoolean()) {
            if (events.isEmpty() || events.element().nanos > end) {
                nanos = end;
                return false;
            }
            Event next = events.remove();
            nanos = next.nanos;
            next.work.run();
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
