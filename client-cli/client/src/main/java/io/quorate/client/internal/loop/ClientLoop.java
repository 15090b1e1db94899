package io.quorate.client.internal.loop;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The event loop of one client, with its timers, and the executor that keeps users' code off it.
 * Thread-safe, except for the timer wheel, which the loop owns.
 */
public final class ClientLoop {

    /** How long {@link #shutDown} waits until the outstanding calls have ended. */
    private static final long CLOSE_SECONDS_MAX = 2;

    /** The most notices whose stages may block at once. Further ones run like other callbacks. */
    private static final int NOTICE_THREADS_MAX = 1_000;

    /** How long an idle thread for notices stays. */
    private static final long NOTICE_IDLE_SECONDS = 1;

    public final EventLoop eventLoop;
    public final TimerWheel wheel;

    /** The executor for users' code, which never runs on the event loop. */
    public final Executor callbacks;

    /**
     * The executor for notices of lost leases. It has no queue: each task gets an idle thread or a
     * new one, so that it waits for no other code of the user.
     */
    public final Executor notices;

    private final CallbackThreads ownThreads = new CallbackThreads();
    private final Optional<UserExecutor> userExecutor;

    /** The executor runs users' callbacks; if it is empty, the client's own threads do. */
    public ClientLoop(IoHandlerFactory ioHandler, Optional<Executor> executor) {
        var threads = new DefaultThreadFactory("quorate-client", true);
        eventLoop = new MultiThreadIoEventLoopGroup(1, threads, ioHandler).next();
        wheel = new TimerWheel(eventLoop, System.nanoTime());
        notices =
                new ThreadPoolExecutor(
                        0,
                        NOTICE_THREADS_MAX,
                        NOTICE_IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        new DefaultThreadFactory("quorate-notices", true),
                        (task, full) -> ownThreads.execute(task));
        userExecutor = executor.map(chosen -> new UserExecutor(chosen, notices, ownThreads));
        callbacks = userExecutor.isPresent() ? userExecutor.get() : ownThreads;
    }

    /**
     * Runs a task on the event loop. Runs it inline if the caller is on the loop, or if the loop
     * has stopped, when no other task can race with it.
     */
    public void execute(Runnable task) {
        if (isOnLoop()) task.run();
        else executeLater(task);
    }

    /** Runs a task on the event loop after the current one, or inline if the loop has stopped. */
    public void executeLater(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException stopped) {
            task.run();
        }
    }

    /** Runs a task on the event loop after a delay; never if the loop has stopped by then. */
    public void schedule(long nanos, Runnable task) {
        try {
            var unused = eventLoop.schedule(task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            return;
        }
    }

    public boolean isOnLoop() {
        return eventLoop.inEventLoop();
    }

    public void checkNotOnLoop() {
        if (isOnLoop()) {
            throw new IllegalStateException(
                    "a blocking call on the client's event loop would wait for itself");
        }
    }

    /** Runs a last task on the event loop, waits for it, and then stops the threads. */
    public void shutDown(Runnable last) {
        var done = new CountDownLatch(1);
        execute(() -> {
            last.run();
            // The user may shut the executor down next, and wait for the last stages.
            userExecutor.ifPresentOrElse(
                    chosen -> chosen.afterHandOver(done::countDown), done::countDown);
        });
        try {
            if (!isOnLoop()) done.await(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        var unused = eventLoop.parent().shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        ownThreads.close();
    }
}
