package io.quorate.client.internal.loop;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Runs tasks on an executor, one after the other. They must not throw. Thread-safe. */
public final class SerialExecutor implements Executor {

    private final Executor executor;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean isRunning;

    public SerialExecutor(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void execute(Runnable task) {
        if (isFirst(task)) executor.execute(this::runAll);
    }

    private synchronized boolean isFirst(Runnable task) {
        tasks.add(task);
        boolean isFirst = !isRunning;
        isRunning = true;
        return isFirst;
    }

    private void runAll() {
        for (Runnable task = next(); task != null; task = next()) task.run();
    }

    private synchronized Runnable next() {
        Runnable task = tasks.poll();
        isRunning = task != null;
        return task;
    }
}
