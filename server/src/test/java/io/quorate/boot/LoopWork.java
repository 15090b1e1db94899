package io.quorate.boot;

import com.sun.management.ThreadMXBean;

import io.netty.channel.EventLoop;

import java.lang.management.ManagementFactory;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Counts the most work that an event loop does before it returns to its sockets and timers. Work is
 * the bytes that its thread allocates: each row, key and operation adds some, on any machine.
 */
public final class LoopWork implements AutoCloseable {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final EventLoop loop;
    private final Future<?> timer;
    private long allocated;
    private long most;

    public LoopWork(EventLoop loop) {
        this.loop = loop;
        loop.execute(() -> allocated = THREADS.getCurrentThreadAllocatedBytes());
        timer = loop.scheduleWithFixedDelay(this::count, 0, 200, TimeUnit.MICROSECONDS);
    }

    private void count() {
        long now = THREADS.getCurrentThreadAllocatedBytes();
        most = Math.max(most, now - allocated);
        allocated = now;
    }

    /** The work of the longest pass so far, in MiB. */
    public long longestPass() {
        return loop.submit(
                        () -> {
                            count();
                            return most >> 20;
                        })
                .syncUninterruptibly()
                .getNow();
    }

    @Override
    public void close() {
        timer.cancel(false);
    }
}
