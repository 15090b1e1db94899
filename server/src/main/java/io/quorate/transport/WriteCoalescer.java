package io.quorate.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;

import java.util.ArrayList;
import java.util.List;

/**
 * Coalesces the small writes between two flushes into one buffer. HTTP/2 writes five buffers for
 * one small response. Without coalescing, a flush of thirty responses would pass 150 pieces to the
 * kernel, and Netty would track an entry and a promise for each.
 *
 * <p>A write's promise completes when the combined buffer has been written.
 */
public final class WriteCoalescer extends ChannelOutboundHandlerAdapter {

    /** The largest buffer that is coalesced. Larger ones are passed on unchanged. */
    private static final int SMALL_BYTES_MAX = 4 << 10;

    /** The greatest size of a coalesced buffer. */
    private static final int COALESCED_BYTES_MAX = 32 << 10;

    /**
     * The array in which small writes are joined. Appending to a Netty buffer would cost several
     * times as much, especially with TLS, where the calls go to many different ByteBuf subclasses.
     */
    private static final ThreadLocal<byte[]> SCRATCH =
            ThreadLocal.withInitial(() -> new byte[COALESCED_BYTES_MAX]);

    private List<ByteBuf> pieces = new ArrayList<>();
    private List<ChannelPromise> promises = new ArrayList<>();
    private int piecesBytes;
    private boolean needsFlush;

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        needsFlush = true;
        if (!(message instanceof ByteBuf piece) || piece.readableBytes() > SMALL_BYTES_MAX) {
            writeCoalesced(ctx);
            ctx.write(message, promise);
            return;
        }
        int bytes = piece.readableBytes();
        if (piecesBytes + bytes > COALESCED_BYTES_MAX) writeCoalesced(ctx);
        pieces.add(piece);
        piecesBytes += bytes;
        if (!promise.isVoid()) promises.add(promise);
    }

    /** Skips empty flushes. HTTP/2 flushes after each read, and each flush costs TLS work. */
    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (!needsFlush) return;
        needsFlush = false;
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
        if (pieces.isEmpty()) return;
        ByteBuf whole = ctx.alloc().directBuffer(piecesBytes);
        List<ByteBuf> taken = pieces;
        List<ChannelPromise> pending = promises;
        pieces = new ArrayList<>();
        promises = new ArrayList<>();
        piecesBytes = 0;
        byte[] scratch = SCRATCH.get();
        int end = 0;
        for (ByteBuf piece : taken) {
            int bytes = piece.readableBytes();
            piece.getBytes(piece.readerIndex(), scratch, end, bytes);
            piece.release();
            end += bytes;
        }
        whole.writeBytes(scratch, 0, end);
        ctx.write(whole).addListener(written -> complete(pending, written));
    }

    private static void complete(List<ChannelPromise> pending, Future<?> written) {
        for (ChannelPromise promise : pending) {
            if (written.isSuccess()) promise.trySuccess();
            else promise.tryFailure(written.cause());
        }
    }
}
