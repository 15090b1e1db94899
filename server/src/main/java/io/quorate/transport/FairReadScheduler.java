package io.quorate.transport;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Shares the event loop fairly among clients under overload. Normally one pass (iteration) of the
 * loop reads every connection that has data, and heartbeats from other members wait until the pass
 * ends. To keep passes short under overload, this reads only some client connections in each pass,
 * in round-robin order. Owned by the event loop.
 */
public final class FairReadScheduler {

    /** The base time budget for client reads per event loop pass. Slow passes raise the budget. */
    private static final long PASS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The most time that one pass of the event loop may spend reading from clients. */
    private static final long PASS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * While clients wait to be read, the time limit for reads in an event loop pass is the previous
     * pass's duration divided by this number. So a slower loop gets more time for reads. With a
     * fixed limit, a slow loop would read from each client so rarely that the client would look
     * dead.
     */
    private static final int LOOP_SHARE_DIVISOR = 4;

    /** The most buffers (up to 64 KiB each) to read from a waiting client per loop iteration. */
    private static final int BUFFERS_MAX = 16;

    private final EventLoop loop;
    private final LongSupplier clock;
    private final ArrayDeque<ConnectionHandler> waiting = new ArrayDeque<>();
    private long passNanos = PASS_NANOS;
    private long passBegunNanos;
    private long spentNanos;
    private boolean isEndScheduled;

    /** The clock must be monotonic, in nanoseconds. */
    public FairReadScheduler(EventLoop loop, LongSupplier clock) {
        this.loop = loop;
        this.clock = clock;
    }

    /** A handler that schedules one connection's reads. It must be first in the pipeline. */
    public ChannelHandler newHandler() {
        return new ConnectionHandler();
    }

    /**
     * Plans the next pass of the event loop. Resumes the connections that have waited longest, as
     * many as fit into the pass. Each is expected to take as long as its last read did.
     */
    private void endPass() {
        isEndScheduled = false;
        spentNanos = 0;
        long now = clock.getAsLong();
        long partNanos = waiting.isEmpty() ? 0 : (now - passBegunNanos) / LOOP_SHARE_DIVISOR;
        passNanos = Math.clamp(partNanos, PASS_NANOS, PASS_NANOS_MAX);
        passBegunNanos = now;
        long expectedNanos = 0;
        while (!waiting.isEmpty() && expectedNanos < passNanos) {
            ConnectionHandler next = waiting.poll();
            expectedNanos += next.tookNanos;
            next.buffers.maxMessagesPerRead(BUFFERS_MAX);
            next.connection.setAutoRead(true);
        }
        if (waiting.isEmpty()) return;
        isEndScheduled = true;
        loop.schedule(this::endPass, 1, TimeUnit.MILLISECONDS);
    }

    /** Controls when one connection is read. */
    private final class ConnectionHandler extends ChannelInboundHandlerAdapter {

        /**
         * Allocates read buffers. The connection normally reads one buffer at a time. After it was
         * paused to let other connections read, it may read several at once.
         */
        private final AdaptiveRecvByteBufAllocator buffers = new AdaptiveRecvByteBufAllocator();

        private ChannelConfig connection;
        private boolean isReading;
        private boolean isCut;
        private long begunNanos;
        private long tookNanos;

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            connection = ctx.channel().config();
            buffers.maxMessagesPerRead(1);
            connection.setRecvByteBufAllocator(buffers);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            if (!isReading) begunNanos = clock.getAsLong();
            isReading = true;
            ctx.fireChannelRead(bytes);
            // Limit this connection's read by time as well as by bytes, because many small requests
            // cost far more than their size suggests.
            if (clock.getAsLong() - begunNanos < passNanos || !connection.isAutoRead()) return;
            isCut = true;
            connection.setAutoRead(false);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            // If the time limit ended this read, turn auto-read back on before the HTTP/2 handler
            // gets this event. With auto-read off, that handler would request another read itself,
            // which cannot be canceled.
            if (isCut) connection.setAutoRead(true);
            isCut = false;
            ctx.fireChannelReadComplete();
            if (!isReading) return;
            isReading = false;
            buffers.maxMessagesPerRead(1);
            tookNanos = clock.getAsLong() - begunNanos;
            spentNanos += tookNanos;
            if (!waiting.isEmpty() || spentNanos >= passNanos) {
                connection.setAutoRead(false);
                waiting.add(this);
            }
            if (isEndScheduled) return;
            isEndScheduled = true;
            loop.execute(FairReadScheduler.this::endPass);
        }
    }
}
