package io.quorate.cli.base;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a question to the cluster until its answer is the awaited one.
 *
 * @param pauseNanos the pause between two questions
 * @param givesUp whether to ask no more, as after a deadline or Ctrl-C
 */
public record Polling(long pauseNanos, BooleanSupplier givesUp) {

    /** Polling that gives up when {@link System#nanoTime} has passed a deadline. */
    public static Polling untilDeadline(long pauseNanos, long deadlineNanos) {
        return new Polling(pauseNanos, () -> System.nanoTime() - deadlineNanos >= 0);
    }

    /** This polling, which also gives up after Ctrl-C. */
    public Polling interruptedWith(Subcommand command) {
        return new Polling(pauseNanos, () -> command.wasInterrupted() || givesUp.getAsBoolean());
    }

    /** Asks at least once. Returns the awaited answer, or else the last one. */
    public <T> T await(Supplier<T> ask, Predicate<T> isAwaited) {
        T answer = ask.get();
        while (!isAwaited.test(answer) && !givesUp.getAsBoolean()) {
            LockSupport.parkNanos(pauseNanos);
            if (givesUp.getAsBoolean()) break;
            answer = ask.get();
        }
        return answer;
    }

    /** Returns whether the condition has come true. */
    public boolean await(BooleanSupplier condition) {
        return await(condition::getAsBoolean, Boolean::booleanValue);
    }
}
