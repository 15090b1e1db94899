package io.quorate.client;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;

/**
 * The buffers of all clients of a process. The small pieces of a request come from the heap, which
 * costs less than a pool does, and {@link WriteCoalescer} copies them anyway. All others come from
 * a pool like gRPC's own. Safe to share between threads.
 */
final class BufferAllocator extends PooledByteBufAllocator {

    private static final int SMALL_BYTES_MAX = 1 << 10;

    /** Netty names no size for the headers of a call, most of which take one byte. */
    private static final int HEADERS_BYTES = 64;

    /** The pool grows by pieces of 2 MiB: this power of two times a page. */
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
