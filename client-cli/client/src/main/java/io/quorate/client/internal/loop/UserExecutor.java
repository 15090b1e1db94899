package io.quorate.client.internal.loop;

import java.util.concurrent.Executor;

/**
 * Gives tasks to the user's executor, in order. Its {@code execute} is user code too, which may
 * block while its queue is full, so the event loop never calls it. Thread-safe.
 */
final class UserExecutor implements Executor {

    private final Executor chosen;
    private final SerialExecutor handOver;
    private final Executor fallback;

    /**
     * @param threads has the thread that calls the user's executor
     * @param fallback runs the tasks that the user's executor rejects, or leaves to its caller
     */
    UserExecutor(Executor chosen, Executor threads, Executor fallback) {
        this.chosen = chosen;
        this.handOver = new SerialExecutor(threads);
        this.fallback = fallback;
    }

    @Override
    public void execute(Runnable task) {
        handOver.execute(() -> submit(task));
    }

    /** Runs an action once the user's executor has been given all earlier tasks. */
    void afterHandOver(Runnable action) {
        handOver.execute(action);
    }

    private void submit(Runnable task) {
        Thread caller = Thread.currentThread();
        try {
            chosen.execute(() -> {
                if (Thread.currentThread().equals(caller)) fallback.execute(task);
                else task.run();
            });
        } catch (RuntimeException | Error refused) {
            fallback.execute(task);
        }
    }
}
