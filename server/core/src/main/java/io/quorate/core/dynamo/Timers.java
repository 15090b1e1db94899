package io.quorate.core.dynamo;

import io.quorate.core.Alarm;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The timers of a ring's state machine, and the work deferred to the end of its current step. */
final class Timers {

    /** A timer with at most one pending task, which can be replaced or canceled. */
    final class Timer {
        private final long order = timersCreated++;
        private long dueNanos;
        private Optional<Runnable> work = Optional.empty();

        void set(long delayNanos, Runnable next) {
            cancel();
            dueNanos = nowNanos + delayNanos;
            work = Optional.of(next);
            timers.add(this);
        }

        boolean isSet() {
            return work.isPresent();
        }

        void cancel() {
            if (isSet()) timers.remove(this);
            work = Optional.empty();
        }
    }

    private final Queue<Runnable> ready = new ArrayDeque<>();
    private final SortedSet<Timer> timers = new TreeSet<>(Timers::byTime);
    private long timersCreated;
    private long nowNanos;

    private static int byTime(Timer one, Timer other) {
        long later = one.dueNanos - other.dueNanos;
        return Long.signum(later != 0 ? later : one.order - other.order);
    }

    void advanceTo(long now) {
        nowNanos = now;
    }

    long nowNanos() {
        return nowNanos;
    }

    Timer timer() {
        return new Timer();
    }

    /** Queues work to run after the caller returns, but within the current state machine step. */
    void defer(Runnable work) {
        ready.add(work);
    }

    void runReady(Consumer<Runnable> runner) {
        while (!ready.isEmpty()) runner.accept(ready.remove());
    }

    void runDue(Consumer<Runnable> runner) {
        while (!timers.isEmpty() && nowNanos - timers.first().dueNanos >= 0) {
            defer(timers.first().work.orElseThrow());
            timers.first().cancel();
            runReady(runner);
        }
    }

    void arm(Alarm alarm) {
        if (!timers.isEmpty()) alarm.at(timers.first().dueNanos);
    }
}
