package io.quorate.boot;

import io.quorate.api.group.GroupExecutor;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Threads for work that would block the event loop: range reads, reads at old revisions, and watch
 * catch-up. An unexpected failure in a task, such as a failed read, stops the node, just like a
 * failure on the loop. Otherwise the task's callers would wait forever.
 */
final class ReadPool {

    /** One group's range reads leave a thread to the others, and to watches that catch up. */
    private static final int THREADS = GroupExecutor.RUNNING_MAX + 1;

    private ReadPool() {}

    /**
     * Starts the threads. Their tasks send responses to the event loop, and {@code isStopping}
     * tells whether that loop has ended or is about to. {@code fatal} gets whatever a task throws,
     * and must stop the node.
     */
    static ExecutorService start(BooleanSupplier isStopping, Consumer<Throwable> fatal) {
        return Executors.newFixedThreadPool(
                THREADS,
                Thread.ofPlatform()
                        .name("pool-", 1)
                        .uncaughtExceptionHandler((_, failure) -> {
                            if (!isRejectedByStoppedLoop(failure, isStopping))
                                fatal.accept(failure);
                        })
                        .factory());
    }

    /** Whether a task only failed to deliver its response, because the loop had ended. */
    private static boolean isRejectedByStoppedLoop(Throwable failure, BooleanSupplier isStopping) {
        return failure instanceof RejectedExecutionException && isStopping.getAsBoolean();
    }
}
