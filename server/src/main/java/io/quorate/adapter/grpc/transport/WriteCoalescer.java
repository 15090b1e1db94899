package io.quorate.adapter.grpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;

import java.util.ArrayList;
import java.util.List;

/**
 * Coalesces the small writes between two flushes into one buffer. HTTP/2 writes five buffers for
 * one small response. Without this, a flush of thirty responses would give the kernel a list of 150
 * pieces, and keep an entry and a promise for each.
 *
 * <p>The promise of a write completes when the buffer with its copy was written.
 */
public final class WriteCoalescer extends ChannelOutboundHandlerAdapter {

    /** Larger buffers are passed on as they are. */
    private static final int SMALL_BYTES_MAX = 4 << 10;

    /** A coalesced buffer begins small, because a full socket may keep one for each flush. */
    private static final int FIRST_BYTES = 512;

    /** The greatest size of a coalesced buffer. */
    private static final int COALESCED_BYTES_MAX = 32 << 10;

    private ByteBuf coalesced;
    private List<ChannelPromise> promises = new ArrayList<>();

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes) || bytes.readableBytes() > SMALL_BYTES_MAX) {
            writeCoalesced(ctx);
            ctx.write(message, promise);
            return;
        }
        if (coalesced != null && coalesced.maxWritableBytes() < bytes.readableBytes())
            writeCoalesced(ctx);
        if (coalesced == null)
            coalesced = ctx.alloc().directBuffer(FIRST_BYTES, COALESCED_BYTES_MAX);
        coalesced.writeBytes(bytes);
        bytes.release();
        if (!promise.isVoid()) promises.add(promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        writeCoalesced(ctx);
        ctx.flush();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        writeCoalesced(ctx);
        ctx.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        writeCoalesced(ctx);
    }

    private void writeCoalesced(ChannelHandlerContext ctx) {
        if (coalesced == null) return;
        ByteBuf whole = coalesced;
        List<ChannelPromise> pending = promises;
        coalesced = null;
        promises = new ArrayList<>();
        ctx.write(whole).addListener(written -> complete(pending, written));
    }

    private static void complete(List<ChannelPromise> pending, Future<?> written) {
        for (ChannelPromise promise : pending) {
            if (written.isSuccess()) promise.trySuccess();
            else promise.tryFailure(written.cause());
        }
    }
}
