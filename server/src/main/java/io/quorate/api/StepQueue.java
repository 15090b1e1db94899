package io.quorate.api;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;

/**
 * Runs the dispatcher's steps for one call (authenticate, authorize and so on) in order. A step may
 * pause the queue, for example while an auth token is verified. All later steps then wait,
 * including those for the call's later request messages. Runs on the event loop.
 */
final class StepQueue {

    private final Deque<Runnable> steps = new ArrayDeque<>(6);
    private boolean isPaused;
    private boolean isRunning;
    private boolean isClosed;

    /** Runs these steps after all earlier ones. */
    void run(Runnable... added) {
        if (isClosed) return;
        Collections.addAll(steps, added);
        drain();
    }

    /** Pauses the queue: no further step starts until {@link #resume} is called. */
    void pause() {
        isPaused = true;
    }

    /**
     * Puts a step at the front of the queue. If the queue is closed before the step runs, the step
     * is discarded. A closed queue therefore keeps none of the step's objects in memory.
     */
    void insert(Runnable next) {
        if (!isClosed) steps.addFirst(next);
    }

    void resume() {
        isPaused = false;
        drain();
    }

    boolean isPaused() {
        return isPaused;
    }

    /** Discards the queued steps. Steps that are added later are discarded too. */
    void close() {
        isClosed = true;
        steps.clear();
    }

    /**
     * Runs the queued steps until the queue is empty or paused.
     *
     * <p>A nested call returns at once and leaves its steps to the outer call, so the stack does
     * not grow. Calls nest when a step asks gRPC for the next request, and gRPC delivers that
     * request immediately.
     */
    private void drain() {
        if (isRunning) return;
        isRunning = true;
        while (!isPaused && !steps.isEmpty()) steps.removeFirst().run();
        isRunning = false;
    }
}
