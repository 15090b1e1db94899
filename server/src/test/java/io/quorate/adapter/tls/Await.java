package io.quorate.adapter.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Waits for a condition that nothing announces. */
public final class Await {

    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final Duration LOOK = Duration.ofMillis(20);

    private Await() {}

    public static void until(String what, Callable<Boolean> condition) throws Exception {
        long endNanos = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.call()) {
            assertFalse(System.nanoTime() - endNanos > 0, "waited in vain until " + what);
            LockSupport.parkNanos(LOOK.toNanos());
        }
    }
}
