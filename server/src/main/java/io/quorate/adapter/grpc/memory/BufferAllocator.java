package io.quorate.adapter.grpc.memory;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * The buffers of a node's connections. The headers of HTTP/2 come from the heap, which costs less
 * than the pool does, and they are copied and dropped as soon as they are written. Messages may
 * wait for their client, so even the smallest come from the pool, which the {@link ResponseBudget}
 * counts.
 */
final class BufferAllocator extends PooledByteBufAllocator {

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

    @Override
    public ByteBuf buffer() {
        return onHeap(CALL_HEADERS_BYTES);
    }

    /** gRPC does not call this for messages, because it names their greatest size too. */
    @Override
    public ByteBuf buffer(int bytes) {
        return bytes <= FRAME_HEADER_BYTES_MAX ? onHeap(bytes) : super.buffer(bytes);
    }

    private ByteBuf onHeap(int bytes) {
        return new UnpooledHeapByteBuf(this, bytes, Integer.MAX_VALUE);
    }
}
