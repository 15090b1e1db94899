package io.quorate.client.internal.loop;

import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The default executor for users' callbacks. It starts with one thread, and adds one whenever tasks
 * are queued and none has finished for a while. So a callback that waits for another callback does
 * not deadlock. Thread-safe.
 */
final class CallbackThreads implements Executor {

    /** A thread is added when tasks are queued and none has finished for this long. */
    private static final long STALL_MS = 10;

    private static final int THREADS_MAX = 1_000;

    /** How long an idle thread stays. */
    private static final long IDLE_SECONDS = 10;

    private final Executor later;
    private final ThreadPoolExecutor pool;
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private volatile long endedBefore;

    /** Uses the JDK's timer to detect stalls, because callbacks may outlive the event loop. */
    CallbackThreads() {
        this(CompletableFuture.delayedExecutor(STALL_MS, TimeUnit.MILLISECONDS, Runnable::run));
    }

    /** The executor {@code later} must run each task after a delay of {@link #STALL_MS}. */
    @SuppressWarnings("ErroneousThreadPoolConstructorChecker") // addThread raises the core size
    CallbackThreads(Executor later) {
        this.later = later;
        var queue = new LinkedBlockingQueue<Runnable>();
        var threads = new DefaultThreadFactory("quorate-callbacks", true);
        this.pool =
                new ThreadPoolExecutor(
                        1, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, queue, threads);
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
        scheduleCheck();
    }

    private void scheduleCheck() {
        if (pool.getQueue().isEmpty() || !isWatched.compareAndSet(false, true)) return;
        endedBefore = pool.getCompletedTaskCount();
        later.execute(this::checkForStall);
    }

    private void checkForStall() {
        isWatched.set(false);
        boolean isStalled = pool.getCompletedTaskCount() == endedBefore;
        if (pool.getQueue().isEmpty()) pool.setCorePoolSize(1);
        else if (isStalled) addThread();
        scheduleCheck();
    }

    /**
     * Adds a thread by raising the pool's core size above the current thread count. Adding one to
     * the old core size might not be enough: blocked threads stay alive after the pool shrinks, so
     * there can be more threads than the core size.
     */
    private void addThread() {
        int threads = Math.max(pool.getCorePoolSize(), pool.getPoolSize());
        pool.setCorePoolSize(Math.min(THREADS_MAX, threads + 1));
    }

    /** Lets the callback threads end as soon as they are idle. */
    void close() {
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
