package io.quorate.client.internal.loop;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The event loop of one client, with its timers, and the executor that keeps users' code off it.
 * Thread-safe, except for the timer wheel, which the loop owns.
 */
public final class ClientLoop {

    /** How long {@link #shutDown} waits until the outstanding calls have ended. */
    private static final long CLOSE_SECONDS_MAX = 2;

    public final EventLoop eventLoop;
    public final TimerWheel wheel;

    /** The executor for users' code, which never runs on the event loop. */
    public final Executor callbacks;

    private final CallbackThreads ownThreads = new CallbackThreads();

    /** The executor runs users' callbacks; if it is empty, the client's own threads do. */
    public ClientLoop(IoHandlerFactory ioHandler, Optional<Executor> executor) {
        var threads = new DefaultThreadFactory("quorate-client", true);
        eventLoop = new MultiThreadIoEventLoopGroup(1, threads, ioHandler).next();
        wheel = new TimerWheel(eventLoop, System.nanoTime());
        callbacks = executor.isPresent() ? task -> runCallback(executor.get(), task) : ownThreads;
    }

    /**
     * Gives a task to the user's executor. The client's own threads run it instead if that executor
     * rejects it, or would run it inline on the event loop.
     */
    private void runCallback(Executor chosen, Runnable task) {
        Runnable offLoop =
                () -> {
                    if (isOnLoop()) ownThreads.execute(task);
                    else task.run();
                };
        try {
            chosen.execute(offLoop);
        } catch (RuntimeException refused) {
            ownThreads.execute(task);
        }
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
        execute(
                () -> {
                    last.run();
                    done.countDown();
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
