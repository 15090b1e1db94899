package io.quorate.cli.base;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Polls the cluster: repeats a request until the response meets a condition.
 *
 * @param pauseNanos the pause between two requests
 * @param isTimeUp whether the time limit is reached; checked before each pause
 * @param isInterrupted whether the user has pressed Ctrl-C, which closes the client; polling then
 *     stops without another request
 */
public record Poller(long pauseNanos, BooleanSupplier isTimeUp, BooleanSupplier isInterrupted) {

    /** A poller that gives up once {@link System#nanoTime} has reached the deadline. */
    public static Poller untilDeadline(long pauseNanos, long deadlineNanos) {
        return new Poller(pauseNanos, () -> System.nanoTime() - deadlineNanos >= 0, () -> false);
    }

    /** Returns a copy that also gives up when the command is interrupted by Ctrl-C. */
    public Poller interruptedWith(Subcommand command) {
        return new Poller(pauseNanos, isTimeUp, command::wasInterrupted);
    }

    /**
     * Calls {@code ask}, at least once, until its result satisfies {@code isAwaited} or polling
     * gives up. Returns the last result in either case.
     */
    public <T> T await(Supplier<T> ask, Predicate<T> isAwaited) {
        T answer = ask.get();
        while (!isAwaited.test(answer)
                && !isTimeUp.getAsBoolean()
                && !isInterrupted.getAsBoolean()) {
            LockSupport.parkNanos(pauseNanos);
            if (isInterrupted.getAsBoolean()) break;
            answer = ask.get();
        }
        return answer;
    }

    /** Polls until the condition is true, and returns true. Returns false if polling gives up. */
    public boolean await(BooleanSupplier condition) {
        return await(condition::getAsBoolean, Boolean::booleanValue);
    }
}
