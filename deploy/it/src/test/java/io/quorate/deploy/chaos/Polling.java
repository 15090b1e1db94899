package io.quorate.deploy.chaos;

import io.quorate.client.KvException;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/** Waits for a condition with a deadline, or for a fixed time. */
public final class Polling {

    /** Far more than anything here takes: it says that nothing moves, not that it is slow. */
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private static final long POLL_MILLIS = 50;
    private static final CountDownLatch NEVER = new CountDownLatch(1);

    /** Ends an attempt that can show nothing any more. */
    static final class InvalidAttemptException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        InvalidAttemptException(String why) {
            super(why);
        }
    }

    private Polling() {}

    /** Waits until a condition is true. */
    static void await(String description, BooleanSupplier condition) {
        if (!within(DEADLINE, condition)) throw timedOut(description, null);
    }

    /** Whether a condition comes true in some time. */
    public static boolean within(Duration time, BooleanSupplier condition) {
        long end = System.nanoTime() + time.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) return false;
            sleep(Duration.ofMillis(POLL_MILLIS));
        }
        return true;
    }

    /**
     * Makes numbered attempts until one succeeds, and returns its number. A call that fails for a
     * reason that may pass only ends its attempt.
     */
    static int retry(String description, IntPredicate succeeds) {
        long end = System.nanoTime() + DEADLINE.toNanos();
        RuntimeException last = null;
        for (int number = 1; System.nanoTime() - end < 0; number++) {
            try {
                if (succeeds.test(number)) return number;
            } catch (KvException why) {
                if (!why.reason().mayPass()) throw why;
                last = why;
            } catch (InvalidAttemptException why) {
                last = why;
            }
            sleep(Duration.ofMillis(POLL_MILLIS));
        }
        throw timedOut(description, last);
    }

    private static AssertionError timedOut(String description, Throwable cause) {
        return new AssertionError("not within " + DEADLINE + ": " + description, cause);
    }

    /** Lets some time pass. */
    public static void sleep(Duration time) {
        try {
            if (NEVER.await(time.toNanos(), TimeUnit.NANOSECONDS)) throw new AssertionError();
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted", stopped);
        }
    }
}
