package io.quorate.api.group;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Passes one group's long reads to the node's pool, a few at a time. The others wait here, so that
 * another group's read does not queue behind them. Thread-safe.
 */
public final class GroupExecutor implements Executor {

    /** The most tasks of one group in the pool. The pool has a thread more, for other groups. */
    public static final int RUNNING_MAX = 2;

    private final Executor pool;

    /** Bounded by the limit on open calls, because a call has one task at a time. */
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
        pool.execute(
                () -> {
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
