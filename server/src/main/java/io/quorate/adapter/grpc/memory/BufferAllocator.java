package io.quorate.adapter.grpc.memory;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The buffers of a node's connections. Small ones come from the heap, which costs less than the
 * pool does. The headers of HTTP/2 are copied and dropped as soon as they are written. Messages may
 * wait for their client, so beyond a small allowance they come from the pool, which the {@link
 * ResponseBudget} counts. Safe to share between threads.
 */
final class BufferAllocator extends PooledByteBufAllocator {

    /** How many small messages may be on the heap at once. */
    static final int HEAP_MESSAGES_MAX = 1024;

    /** The header of a frame is no larger. */
    private static final int FRAME_HEADER_BYTES_MAX = 32;

    /** Netty names no size for the headers of a call, most of which take one byte. */
    private static final int CALL_HEADERS_BYTES = 64;

    /**
     * Buffers come from chunks of 4 MiB. This is the power of two by which a chunk is larger than a
     * page.
     */
    private static final int CHUNK_ORDER = 9;

    private static final int PAGE_BYTES = 8 << 10;

    /**
     * The pools of nodes that have stopped. Only a finalizer frees the chunks of a pool, and Netty
     * refuses new ones at its limit without asking for a garbage collection.
     */
    private static final Queue<BufferAllocator> IDLE = new ConcurrentLinkedQueue<>();

    private final AtomicInteger heapMessages = new AtomicInteger();

    BufferAllocator() {
        super(
                true,
                1,
                1,
                PAGE_BYTES,
                CHUNK_ORDER,
                defaultSmallCacheSize(),
                defaultNormalCacheSize(),
                true);
    }

    /** The pool of a node that has stopped, or else a new one. */
    static BufferAllocator take() {
        return Optional.ofNullable(IDLE.poll()).orElseGet(BufferAllocator::new);
    }

    /**
     * Buffers that were never released would count against the next node, so such a pool is lost.
     */
    void recycle() {
        if (pinnedDirectMemory() > 0) return;
        heapMessages.set(0);
        IDLE.add(this);
    }

    @Override
    public ByteBuf buffer() {
        return onHeap(CALL_HEADERS_BYTES);
    }

    @Override
    public ByteBuf buffer(int bytes) {
        return bytes <= FRAME_HEADER_BYTES_MAX ? onHeap(bytes) : super.buffer(bytes);
    }

    /** gRPC calls this for a message. */
    @Override
    public ByteBuf buffer(int bytes, int bytesMax) {
        boolean isSmall = bytesMax <= ResponseBudget.SMALL_BYTES_MAX;
        return isSmall && heapMessages.get() < HEAP_MESSAGES_MAX
                ? new HeapMessage(bytes, bytesMax)
                : super.buffer(bytes, bytesMax);
    }

    private ByteBuf onHeap(int bytes) {
        return new UnpooledHeapByteBuf(this, bytes, Integer.MAX_VALUE);
    }

    private final class HeapMessage extends UnpooledHeapByteBuf {

        HeapMessage(int bytes, int bytesMax) {
            super(BufferAllocator.this, bytes, bytesMax);
            heapMessages.incrementAndGet();
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            heapMessages.decrementAndGet();
        }
    }
}
