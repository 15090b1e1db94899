package io.quorate.adapter.grpc.memory;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.internal.PlatformDependent;
import io.quorate.core.BudgetShare;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * How much memory clients' calls may take, in bytes: a share of the heap for requests, and a share
 * of the memory outside it for responses in flight.
 *
 * @param calls the number of open calls
 * @param callsMax the limit on open calls, because even an idle one costs some KiB
 * @param streams the open streams of batches; each group takes a share
 * @param reads the open views
 * @param requests the requests that have arrived
 * @param strangerCalls the number of open calls whose callers are not known to be signed in
 * @param strangerRequests their requests, which do not count among the others
 * @param responses the responses that will be sent
 * @param buffers the buffers of clients' connections
 */
public record CallMemory(
        AtomicInteger calls,
        int callsMax,
        BudgetShare streams,
        OpenReads reads,
        RequestBudget requests,
        AtomicInteger strangerCalls,
        RequestBudget strangerRequests,
        ResponseBudget responses,
        PooledByteBufAllocator buffers) {

    /**
     * Requests may take this part of the heap. Each is in memory twice, as it arrived and as the
     * replicated command. The log, its followers and watches hold more.
     */
    private static final int HEAP_DIVISOR = 8;

    /** Strangers may have this part of the open calls. */
    private static final int STRANGER_CALLS_DIVISOR = 4;

    /** The budget for the requests of strangers is this much smaller than that of users. */
    private static final int STRANGER_BYTES_DIVISOR = 8;

    /** There may be one open call for this many bytes of the heap. */
    private static final int BYTES_PER_CALL = 8 << 10;

    /**
     * Buffers may take this part of the memory outside the heap before responses have to wait.
     * Twice as much may be allocated for them, because a chunk is freed only when all of it is
     * unused.
     */
    private static final double DIRECT_FRACTION = 0.375;

    /** The limit on streams of batches. A client opens one for each group that it uses. */
    private static final int STREAMS_MAX = 4_096;

    /** Even with little memory, there is space for some of the largest requests and responses. */
    private static final long BYTES_MIN = 4 << 20;

    /** Whether more calls are open than allowed. */
    boolean hasTooManyCalls() {
        return calls.get() > callsMax;
    }

    /** Leaves the pool of buffers to the next node of this process. Nothing may use it any more. */
    public void recycleBuffers() {
        if (buffers instanceof BufferAllocator own) own.recycle();
    }

    boolean hasTooManyStrangers() {
        return strangerCalls.get() > callsMax / STRANGER_CALLS_DIVISOR;
    }

    /** Computes the limits from the memory of a node, in the heap and outside it. */
    public static CallMemory within(long heapBytes, long directBytes) {
        return of(requestBytesMax(heapBytes), bufferBytesMax(directBytes), heapBytes);
    }

    /** The limit of this process on memory outside the heap. */
    public static long directBytesMax() {
        return PlatformDependent.maxDirectMemory();
    }

    /** The share of a heap that requests may take. */
    public static long requestBytesMax(long heapBytes) {
        return Math.max(BYTES_MIN, heapBytes / HEAP_DIVISOR);
    }

    /** The share of the memory outside the heap that buffers may take before responses wait. */
    public static long bufferBytesMax(long directBytes) {
        return Math.max(BYTES_MIN, (long) (directBytes * DIRECT_FRACTION));
    }

    public static CallMemory of(long requestBytesMax, long bufferBytesMax) {
        return of(requestBytesMax, bufferBytesMax, Runtime.getRuntime().maxMemory());
    }

    private static CallMemory of(long requestBytesMax, long bufferBytesMax, long heapBytes) {
        var buffers = BufferAllocator.take();
        return new CallMemory(
                new AtomicInteger(),
                (int) Math.min(Integer.MAX_VALUE, heapBytes / BYTES_PER_CALL),
                BudgetShare.of(STREAMS_MAX),
                new OpenReads(),
                new RequestBudget(requestBytesMax),
                new AtomicInteger(),
                new RequestBudget(Math.max(BYTES_MIN, requestBytesMax / STRANGER_BYTES_DIVISOR)),
                new ResponseBudget(bufferBytesMax, buffers::pinnedDirectMemory, System::nanoTime),
                buffers);
    }

    /** The heap that these budgets are made for, in bytes. */
    public long heapBytes() {
        return (long) callsMax * BYTES_PER_CALL;
    }
}
