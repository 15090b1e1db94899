package io.quorate.adapter.grpc.memory;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the memory of responses that clients have not read yet, and so applies backpressure. It adds up what is sent, and checks the connections' buffers only when the sum reaches the maximum. A caller that finds the budget used up waits in line, or refuses its call. Safe to share between threads.
 */
public final class AnswerRoom {

    /** Smaller responses are always sent. */
    static final int SMALL_BYTES_MAX = 1 << 10;

    /** The expected size of a waiting response: a page, or a large value. */
    private static final int SENDING_BYTES = 1 << 20;

    /** The least time between two checks of the buffers. */
    private static final long LOOK_NANOS_MIN = 500_000;

    /** Responses, and the requests that services have asked for, take this multiple of the budget. */
    private static final double CROWDED = 1.25;

    /** Beyond this multiple, the memory outside the heap may soon run out. */
    private static final double OVERRUN = 1.5;

    private final long bytesMax;
    private final LongSupplier inBuffers;
    private final LongSupplier clock;
    private final AtomicLong estimate = new AtomicLong();
    private final AtomicLong gathered = new AtomicLong();
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private volatile long lookedNanos;
    private Executor soon = _ -> {};
    private boolean isTickPlanned;

    /**
     * @param inBuffers the bytes in the buffers of clients' connections
     * @param clock monotonic, in nanoseconds
     */
    public AnswerRoom(long bytesMax, LongSupplier inBuffers, LongSupplier clock) {
        this.bytesMax = bytesMax;
        this.inBuffers = inBuffers;
        this.clock = clock;
        this.lookedNanos = clock.getAsLong() - LOOK_NANOS_MIN;
    }

    /** Sets what runs a tick after a short time. There are ticks only while tasks wait. */
    public void tickBy(Executor timer) {
        synchronized (waiting) {
            soon = timer;
        }
    }

    /** Adds bytes that were handed to a connection. */
    public void sent(long bytes) {
        estimate.addAndGet(bytes);
    }

    /** Adds bytes that were read and will be sent; negative once they were sent. */
    public void gathered(long bytes) {
        gathered.addAndGet(bytes);
    }

    /** The bytes of responses that were read, or sent and not read by their clients yet. */
    public long held() {
        return gathered.get() + inBuffers.getAsLong();
    }

    /** Whether the buffers hold more than responses may take, because requests share them. */
    boolean isCrowded() {
        return inBuffers.getAsLong() > CROWDED * bytesMax;
    }

    /** Whether they hold far more. */
    boolean isOverrun() {
        return inBuffers.getAsLong() > OVERRUN * bytesMax;
    }

    public boolean hasRoom() {
        return left() > 0;
    }

    private long left() {
        long left = bytesMax - gathered.get() - estimate.get();
        if (left > 0) return left;
        long now = clock.getAsLong();
        if (now - lookedNanos < LOOK_NANOS_MIN) return left;
        lookedNanos = now;
        estimate.set(inBuffers.getAsLong());
        return bytesMax - gathered.get() - estimate.get();
    }

    /** Runs a task once there may be capacity. The task has to check again. */
    public void whenRoom(Runnable then) {
        synchronized (waiting) {
            waiting.add(then);
            planTick();
        }
    }

    private void planTick() {
        if (isTickPlanned) return;
        isTickPlanned = true;
        soon.execute(this::tick);
    }

    /** Time has passed. Runs the tasks that have waited longest, as far as the budget allows. */
    public void tick() {
        synchronized (waiting) {
            isTickPlanned = false;
            if (waiting.isEmpty()) return;
            planTick();
        }
        for (long left = left(); left > 0; left -= SENDING_BYTES) {
            Runnable next;
            synchronized (waiting) {
                next = waiting.poll();
            }
            if (next == null) return;
            next.run();
        }
    }
}
