package io.quorate.api.group;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Passes one consensus group's long reads to the node's shared thread pool, a few at a time.
 * Further reads of that group queue here rather than in the pool, where they would delay the reads
 * of other groups. Thread-safe.
 */
public final class GroupExecutor implements Executor {

    /**
     * The most tasks that one group may have in the pool. The pool has one more thread than this,
     * so one group cannot occupy all threads.
     */
    public static final int RUNNING_MAX = 2;

    private final Executor pool;

    /**
     * Tasks not yet submitted to the pool. This queue needs no limit of its own: each client call
     * has at most one task at a time, and the number of open calls is limited.
     */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private int running;

    GroupExecutor(Executor pool) {
        this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (running == RUNNING_MAX) {
                waiting.add(task);
                return;
            }
            running++;
        }
        submit(task);
    }

    private void submit(Runnable task) {
        pool.execute(() -> {
            try {
                task.run();
            } finally {
                next().ifPresent(this::submit);
            }
        });
    }

    private synchronized Optional<Runnable> next() {
        if (waiting.isEmpty()) running--;
        return Optional.ofNullable(waiting.poll());
    }
}
