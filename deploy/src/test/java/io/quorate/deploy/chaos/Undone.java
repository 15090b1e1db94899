package io.quorate.deploy.chaos;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Removes something that root created on this machine for a round. It runs at the round's end, or at the JVM's exit if that comes first.
 */
final class Undone {

    private static final Set<Undone> LEFT = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> LEFT.forEach(Undone::ifItCan)));
    }

    private final Runnable how;

    /** Registers a cleanup action. */
    Undone(Runnable how) {
        this.how = how;
        LEFT.add(this);
    }

    /** Runs the action now, and not again at exit. */
    void now() {
        LEFT.remove(this);
        how.run();
    }

    /** A cleanup that fails must not prevent the others. */
    private void ifItCan() {
        try {
            how.run();
        } catch (RuntimeException | AssertionError cannot) {
            System.err.println("left behind: " + cannot);
        }
    }
}
