package io.quorate.cli.base;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Polls the cluster: repeats a request until the response meets a condition.
 *
 * @param pauseNanos the pause between two requests
 * @param givesUp returns true when polling should stop, such as after a deadline or Ctrl-C
 */
public record Polling(long pauseNanos, BooleanSupplier givesUp) {

    /** Polling that gives up when {@link System#nanoTime} has passed a deadline. */
    public static Polling untilDeadline(long pauseNanos, long deadlineNanos) {
        return new Polling(pauseNanos, () -> System.nanoTime() - deadlineNanos >= 0);
    }

    /** Returns a copy that also gives up when the command is interrupted by Ctrl-C. */
    public Polling interruptedWith(Subcommand command) {
        return new Polling(pauseNanos, () -> command.wasInterrupted() || givesUp.getAsBoolean());
    }

    /**
     * Calls {@code ask}, at least once, until its result satisfies {@code isAwaited} or polling
     * gives up. Returns the last result in either case.
     */
    public <T> T await(Supplier<T> ask, Predicate<T> isAwaited) {
        T answer = ask.get();
        while (!isAwaited.test(answer) && !givesUp.getAsBoolean()) {
            LockSupport.parkNanos(pauseNanos);
            if (givesUp.getAsBoolean()) break;
            answer = ask.get();
        }
        return answer;
    }

    /** Polls until the condition is true, and returns true. Returns false if polling gives up. */
    public boolean await(BooleanSupplier condition) {
        return await(condition::getAsBoolean, Boolean::booleanValue);
    }
}
