package io.quorate.adapter.loop;

import io.netty.channel.EventLoop;

import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Gives any thread a value that only the loop may read. The loop does nothing until somebody asks.
 * If it is too busy to respond soon, the caller gets the last value.
 *
 * @param <T> an immutable value
 */
public final class Glimpse<T> implements Supplier<T> {

    private static final long PATIENCE_MILLIS = 250;

    private final EventLoop loop;
    private final Supplier<T> reading;
    private volatile T last;

    /** Reads the first value at once, so the loop must not be changing it yet. */
    public Glimpse(EventLoop loop, Supplier<T> reading) {
        this.loop = loop;
        this.reading = reading;
        this.last = reading.get();
    }

    @Override
    public T get() {
        if (loop.inEventLoop()) return reading.get();
        try {
            loop.submit(() -> last = reading.get()).awaitUninterruptibly(PATIENCE_MILLIS);
        } catch (RejectedExecutionException ended) {
            if (!loop.isShuttingDown()) throw ended;
        }
        return last;
    }
}
