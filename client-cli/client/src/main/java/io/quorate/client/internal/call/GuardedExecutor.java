package io.quorate.client.internal.call;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;

import java.util.concurrent.Executor;

/**
 * Wraps a user's executor. A task goes to a fallback executor if the user's rejects it, or would
 * run it inline on the event loop.
 */
public record GuardedExecutor(EventLoop loop, Executor chosen, Executor other) implements Executor {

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
