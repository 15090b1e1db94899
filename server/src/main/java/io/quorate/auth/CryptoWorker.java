package io.quorate.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.call.AccessErrors;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One lazily started thread with a bounded queue, for cryptography too slow for the event loop. */
final class CryptoWorker {

    private static final long RETRY_AFTER_MS = 200;

    private final String work;
    private final Executor loop;
    private final ThreadPoolExecutor thread;

    /**
     * Creates a worker.
     *
     * @param work what the worker processes, such as "passwords". Used as the thread's name, and in
     *     the error for a full queue
     * @param places the queue's capacity, in tasks
     */
    CryptoWorker(String work, int places, Executor loop) {
        this.work = work;
        this.loop = loop;
        var queue = new ArrayBlockingQueue<Runnable>(places);
        var factory = Thread.ofPlatform().name(work).daemon().factory();
        this.thread = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, queue, factory);
    }

    /** Runs a task, and delivers its result on the event loop. Refuses if the queue is full. */
    <T> void run(Supplier<T> task, Consumer<StatusRuntimeException> refused, Consumer<T> then) {
        try {
            thread.execute(() -> deliver(task.get(), then));
        } catch (RejectedExecutionException full) {
            refused.accept(AccessErrors.tooMany(work + " wait to be checked", RETRY_AFTER_MS));
        }
    }

    private <T> void deliver(T result, Consumer<T> then) {
        try {
            loop.execute(() -> then.accept(result));
        } catch (RejectedExecutionException ended) {
            if (!thread.isShutdown()) throw ended;
        }
    }

    void stop() {
        thread.shutdownNow();
    }
}
