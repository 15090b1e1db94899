package io.quorate.client;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;

import java.util.concurrent.Executor;

/**
 * An executor that a user has set. A task that it refuses, or would run on the event loop because
 * it runs tasks in the calling thread, goes to another executor.
 */
record GuardedExecutor(EventLoop loop, Executor chosen, Executor other) implements Executor {

    @Override
    public void execute(Runnable task) {
        try {
            chosen.execute(
                    () -> {
                        if (loop.inEventLoop()) other.execute(task);
                        else task.run();
                    });
        } catch (RuntimeException refused) {
            other.execute(task);
        }
    }
}
