package io.quorate.deploy.harness;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Slows the clients of this process down while a member's JVM starts. At their full pace they leave
 * it so little of two processors that the starts take most of a test. Thread-safe.
 */
public final class LoadThrottle {

    private static final Duration PAUSE = Duration.ofMillis(300);
    private static final AtomicInteger TASKS = new AtomicInteger();

    private LoadThrottle() {}

    /** Runs a task during which the clients are slow. */
    public static void during(Runnable task) {
        TASKS.incrementAndGet();
        try {
            task.run();
        } finally {
            TASKS.decrementAndGet();
        }
    }

    /** A client calls this before each operation. */
    public static void pauseIfThrottled() {
        if (TASKS.get() > 0) LockSupport.parkNanos(PAUSE.toNanos());
    }
}
