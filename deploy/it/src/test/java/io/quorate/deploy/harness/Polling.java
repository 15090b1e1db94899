package io.quorate.deploy.harness;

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

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final CountDownLatch NEVER = new CountDownLatch(1);

    /** Ends an attempt that can show nothing any more. */
    public static final class InvalidAttemptException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        public InvalidAttemptException(String why) {
            super(why);
        }
    }

    private Polling() {}

    /** Waits until a condition is true. */
    public static void await(String description, BooleanSupplier condition) {
        if (!within(DEADLINE, condition)) throw timedOut(description, null);
    }

    /** Whether a condition comes true in some time. */
    public static boolean within(Duration time, BooleanSupplier condition) {
        return within(time, PAUSE, condition);
    }

    /** The same for a costly condition, with this pause between two checks. */
    public static boolean within(Duration time, Duration pause, BooleanSupplier condition) {
        long end = System.nanoTime() + time.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) return false;
            sleep(pause);
        }
        return true;
    }

    /**
     * Makes numbered attempts until one succeeds, and returns its number. A call that fails for a
     * reason that may pass only ends its attempt.
     */
    public static int retry(String description, IntPredicate succeeds) {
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
            sleep(PAUSE);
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
