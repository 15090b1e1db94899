package io.quorate.client.internal.net;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;

/**
 * The buffer allocator of all clients in a process. It puts the small pieces of a request on the
 * heap: that is cheaper than pooling, and {@link WriteCoalescer} copies those pieces anyway. Other
 * buffers come from a pool like gRPC's own. Thread-safe.
 */
final class BufferAllocator extends PooledByteBufAllocator {

    private static final int SMALL_BYTES_MAX = 1 << 10;

    /**
     * The initial size of the buffer for a call's HTTP/2 headers; Netty does not specify one. HPACK
     * compresses most headers to one byte.
     */
    private static final int HEADERS_BYTES = 64;

    /** Log2 of the number of pages in a pool chunk. The pool grows by one 2 MiB chunk at a time. */
    private static final int PIECE_ORDER = 8;

    static final BufferAllocator BUFFERS = new BufferAllocator();

    private BufferAllocator() {
        super(
                defaultPreferDirect(),
                defaultNumHeapArena(),
                defaultNumDirectArena(),
                defaultPageSize(),
                PIECE_ORDER,
                defaultSmallCacheSize(),
                defaultNormalCacheSize(),
                defaultUseCacheForAllThreads());
    }

    @Override
    public ByteBuf buffer() {
        return buffer(HEADERS_BYTES);
    }

    @Override
    public ByteBuf buffer(int bytes) {
        return buffer(bytes, Integer.MAX_VALUE);
    }

    @Override
    public ByteBuf buffer(int bytes, int bytesMax) {
        return bytes <= SMALL_BYTES_MAX
                ? Unpooled.buffer(bytes, bytesMax)
                : super.buffer(bytes, bytesMax);
    }
}
