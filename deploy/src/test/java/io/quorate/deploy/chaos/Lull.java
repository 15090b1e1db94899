package io.quorate.deploy.chaos;

import java.time.Duration;

/**
 * Slows the clients down while a member's JVM starts. At their full pace they leave it so little of
 * two processors that the starts take most of a round. Thread-safe.
 */
final class Lull {

    private static final Duration PAUSE = Duration.ofMillis(250);

    private volatile boolean isOn;

    /** Runs a task during which the clients are slow. */
    void during(Runnable task) {
        isOn = true;
        try {
            task.run();
        } finally {
            isOn = false;
        }
    }

    /** A client calls this before each operation. */
    void heed() {
        if (isOn) Patience.pass(PAUSE);
    }
}
