package io.quorate.call.memory;

import com.google.protobuf.MessageLite;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the memory of responses that clients have not read yet, and so applies backpressure. This
 * class keeps a running total of the bytes sent. Only when the total reaches the limit does it
 * measure how much the connections still buffer. If the budget is used up, the calling code either
 * waits in a queue or refuses the client's call. Safe to share between threads.
 */
public final class ResponseBudget {

    /** A response up to this size is sent even when the memory budget for responses is used up. */
    static final int SMALL_BYTES_MAX = 1 << 10;

    /** The assumed size of each queued task's response: about one range page or one large value. */
    private static final int EXPECTED_RESPONSE_BYTES = 1 << 20;

    /** The least time between two checks of the buffers. */
    private static final long CHECK_NANOS_MIN = 500_000;

    /**
     * Memory is under pressure when the connections' buffers exceed the response budget by this
     * factor. Responses alone cannot reach that level; it takes unread incoming requests too.
     */
    private static final double PRESSURE_FACTOR = 1.25;

    /** If connection buffers exceed the budget by this factor, off-heap memory may soon run out. */
    private static final double OVERRUN_FACTOR = 1.5;

    private final long bytesMax;
    private final LongSupplier inBuffers;
    private final LongSupplier clock;
    private final AtomicLong estimate = new AtomicLong();
    private final AtomicLong pending = new AtomicLong();
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private volatile long checkedNanos;
    private Executor tickTimer = _ -> {};
    private boolean isTickScheduled;

    /**
     * @param inBuffers the bytes in the buffers of clients' connections
     * @param clock monotonic, in nanoseconds
     */
    public ResponseBudget(long bytesMax, LongSupplier inBuffers, LongSupplier clock) {
        this.bytesMax = bytesMax;
        this.inBuffers = inBuffers;
        this.clock = clock;
        this.checkedNanos = clock.getAsLong() - CHECK_NANOS_MIN;
    }

    /** Sets the executor that runs {@link #tick} after a short delay, while tasks are waiting. */
    public void setTimer(Executor timer) {
        synchronized (waiting) {
            tickTimer = timer;
        }
    }

    /** Adds bytes that were handed to a connection. */
    public void sent(long bytes) {
        estimate.addAndGet(bytes);
    }

    /** Charges responses that are built but not yet sent; pass a negative number to release. */
    public void pending(long bytes) {
        pending.addAndGet(bytes);
    }

    /** The bytes of responses that are built but unsent, or sent but not yet read by clients. */
    public long held() {
        return pending.get() + inBuffers.getAsLong();
    }

    /** Whether connection buffers are well over budget, as when incoming requests pile up. */
    boolean isUnderPressure() {
        return inBuffers.getAsLong() > PRESSURE_FACTOR * bytesMax;
    }

    /** Whether the connections' buffers hold so many bytes that off-heap memory may run out. */
    boolean isOverrun() {
        return inBuffers.getAsLong() > OVERRUN_FACTOR * bytesMax;
    }

    public long bytesMax() {
        return bytesMax;
    }

    public boolean hasCapacity() {
        return remaining() > 0;
    }

    /** Whether a response may be sent at once: true if it is small, or the budget has room. */
    public boolean hasCapacityFor(MessageLite response) {
        return response.getSerializedSize() <= SMALL_BYTES_MAX || hasCapacity();
    }

    private long remaining() {
        long remaining = bytesMax - pending.get() - estimate.get();
        if (remaining > 0) return remaining;
        long now = clock.getAsLong();
        if (now - checkedNanos < CHECK_NANOS_MIN) return remaining;
        checkedNanos = now;
        estimate.set(inBuffers.getAsLong());
        return bytesMax - pending.get() - estimate.get();
    }

    /** Runs a task once there may be capacity. The task has to check again. */
    public void whenAvailable(Runnable then) {
        synchronized (waiting) {
            waiting.add(then);
            scheduleTick();
        }
    }

    private void scheduleTick() {
        if (isTickScheduled) return;
        isTickScheduled = true;
        tickTimer.execute(this::tick);
    }

    /** Runs waiting tasks, oldest first, as long as the budget has room for their responses. */
    public void tick() {
        synchronized (waiting) {
            isTickScheduled = false;
            if (waiting.isEmpty()) return;
            scheduleTick();
        }
        for (long remaining = remaining(); remaining > 0; remaining -= EXPECTED_RESPONSE_BYTES) {
            Runnable next;
            synchronized (waiting) {
                next = waiting.poll();
            }
            if (next == null) return;
            next.run();
        }
    }
}
