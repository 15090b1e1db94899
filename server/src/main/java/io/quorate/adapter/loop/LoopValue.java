package io.quorate.adapter.loop;

import io.netty.channel.EventLoop;

import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Lets any thread read an immutable value that is confined to the event loop. It is computed on
 * demand. If the loop is too busy to respond soon, the caller gets the previous value.
 */
public final class LoopValue<T> implements Supplier<T> {

    private static final long TIMEOUT_MILLIS = 250;

    private final EventLoop loop;
    private final Supplier<T> reader;
    private volatile T last;

    /** Calls {@code reader} once on this thread, so the loop must not be changing the value yet. */
    public LoopValue(EventLoop loop, Supplier<T> reader) {
        this.loop = loop;
        this.reader = reader;
        this.last = reader.get();
    }

    @Override
    public T get() {
        if (loop.inEventLoop()) return reader.get();
        try {
            loop.submit(() -> last = reader.get()).awaitUninterruptibly(TIMEOUT_MILLIS);
        } catch (RejectedExecutionException ended) {
            if (!loop.isShuttingDown()) throw ended;
        }
        return last;
    }
}
