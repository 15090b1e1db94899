package io.quorate.client.internal.net;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;

import java.util.ArrayList;
import java.util.List;

/**
 * Coalesces the small buffers between two flushes into one, because HTTP/2 writes several for each
 * request. The server has its own copy of this class, because the client uses gRPC's shaded Netty,
 * which has other package names.
 *
 * <p>The promise of a write completes when the coalesced buffer that contains it has been written.
 */
public final class WriteCoalescer extends ChannelOutboundHandlerAdapter {

    /** The largest buffer that is coalesced. Larger ones are passed on unchanged. */
    private static final int SMALL_BYTES_MAX = 4 << 10;

    /** The initial size of a coalesced buffer. Small, as many may queue up on a blocked socket. */
    private static final int FIRST_BYTES = 512;

    private static final int GATHERED_BYTES_MAX = 32 << 10;

    private boolean hasFlushed;
    private ByteBuf gathered;
    private List<ChannelPromise> promises = new ArrayList<>();

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes) || bytes.readableBytes() > SMALL_BYTES_MAX) {
            writeGathered(ctx);
            ctx.write(message, promise);
            return;
        }
        if (gathered != null && gathered.maxWritableBytes() < bytes.readableBytes())
            writeGathered(ctx);
        if (gathered == null) gathered = ctx.alloc().directBuffer(FIRST_BYTES, GATHERED_BYTES_MAX);
        gathered.writeBytes(bytes);
        bytes.release();
        if (!promise.isVoid()) promises.add(promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        writeGathered(ctx);
        ctx.flush();
        if (!hasFlushed) moveAboveTls(ctx.pipeline());
        hasFlushed = true;
    }

    /**
     * Moves this handler so that writes pass through it before the TLS handler; gRPC installs the
     * two in the opposite order. Coalescing here is cheaper than leaving it to the TLS handler.
     * Called at the first flush, which sends the TLS handshake.
     */
    private void moveAboveTls(ChannelPipeline pipeline) {
        ChannelHandlerContext tls = pipeline.context(SslHandler.class);
        if (tls == null || pipeline.first() != this) return;
        pipeline.remove(this).addAfter(tls.name(), null, new WriteCoalescer());
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        writeGathered(ctx);
        ctx.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        writeGathered(ctx);
    }

    private void writeGathered(ChannelHandlerContext ctx) {
        if (gathered == null) return;
        ByteBuf whole = gathered;
        List<ChannelPromise> kept = promises;
        gathered = null;
        promises = new ArrayList<>();
        ctx.write(whole).addListener(written -> settle(kept, written));
    }

    private static void settle(List<ChannelPromise> kept, Future<?> written) {
        for (ChannelPromise promise : kept) {
            if (written.isSuccess()) promise.trySuccess();
            else promise.tryFailure(written.cause());
        }
    }
}
