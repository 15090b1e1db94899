package io.quorate.call.memory;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates the buffers of a node's connections. Thread-safe. HTTP/2 headers are short-lived, so
 * they go on the heap, which is cheaper than Netty's pool. A limited number of small messages go on
 * the heap too. All other messages use the pool, so that the {@link ResponseBudget} counts them
 * until they are sent to the client.
 */
final class BufferAllocator extends PooledByteBufAllocator {

    /** How many small messages may be on the heap at once. */
    static final int HEAP_MESSAGES_MAX = 1024;

    /** Buffers up to this size are assumed to be HTTP/2 frame headers, and use the heap. */
    private static final int FRAME_HEADER_BYTES_MAX = 32;

    /**
     * The initial buffer size for a call's HTTP/2 headers. Netty asks for that buffer without
     * giving a size. After HPACK compression, most headers take one byte.
     */
    private static final int CALL_HEADERS_BYTES = 64;

    /** The log2 of the pages per chunk, which makes the pool's chunks 4 MiB. */
    private static final int CHUNK_ORDER = 9;

    private static final int PAGE_BYTES = 8 << 10;

    /**
     * The pools of stopped nodes, kept for the next node in this process. A discarded pool's memory
     * is freed only by a finalizer. Netty may reach its memory limit before that runs, and then
     * fails without triggering a garbage collection.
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

    /** Reuses the buffer pool of a stopped node in this JVM, or else creates a new pool. */
    static BufferAllocator take() {
        return Optional.ofNullable(IDLE.poll()).orElseGet(BufferAllocator::new);
    }

    /**
     * Offers this pool to the next node that starts in this process. A pool with leaked buffers is
     * not offered, because they would count against that node's memory limit.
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

    /** Allocates a buffer for a gRPC message. This is the overload that gRPC calls for messages. */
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
