package io.quorate.deploy.chaos;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Removes something that root created on this machine for a round. It runs at the round's end, or
 * at the JVM's exit if that comes first.
 */
final class Cleanup {

    private static final Set<Cleanup> PENDING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> PENDING.forEach(Cleanup::runQuietly)));
    }

    private final Runnable action;

    /** Registers a cleanup action. */
    Cleanup(Runnable action) {
        this.action = action;
        PENDING.add(this);
    }

    /** Runs the action now, and not again at exit. */
    void run() {
        PENDING.remove(this);
        action.run();
    }

    /** A cleanup that fails must not prevent the others. */
    private void runQuietly() {
        try {
            action.run();
        } catch (RuntimeException | AssertionError cannot) {
            System.err.println("left behind: " + cannot);
        }
    }
}
