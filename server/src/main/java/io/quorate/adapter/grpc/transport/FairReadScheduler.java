package io.quorate.adapter.grpc.transport;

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
 * Shares the event loop fairly among clients under overload. One pass of the loop reads every
 * connection that has sent something, and heartbeats of other members wait for its end. So while
 * clients send more than a short pass can take, each waits until it is read again, in turn. Owned
 * by the loop.
 */
public final class FairReadScheduler {

    /** The time that one pass may always spend on what clients send. */
    private static final long PASS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The longest time of a pass. */
    private static final long PASS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * While clients wait, reading them gets at least this part of the loop's time. Otherwise a loop
     * that is slow for other reasons would read each client so seldom that it considers the client
     * gone.
     */
    private static final int LOOP_SHARE_DIVISOR = 4;

    /** How many buffers of up to 64 KiB a client that has waited may send in its turn. */
    private static final int BUFFERS_MAX = 16;

    private final EventLoop loop;
    private final LongSupplier clock;
    private final ArrayDeque<ConnectionHandler> waiting = new ArrayDeque<>();
    private long passNanos = PASS_NANOS;
    private long passBegunNanos;
    private long spentNanos;
    private boolean isEndScheduled;

    /**
     * @param clock monotonic, in nanoseconds
     */
    public FairReadScheduler(EventLoop loop, LongSupplier clock) {
        this.loop = loop;
        this.clock = clock;
    }

    /** The handler by which one more connection takes part; it must be the first. */
    public ChannelHandler newHandler() {
        return new ConnectionHandler();
    }

    /**
     * Plans the next pass. It resumes the connections that have waited longest, as many as fit into
     * the pass by the time that their last reads took.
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

        /** Allocates what is read, one buffer at a time unless the client has waited. */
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
            // Small requests cost far more than their bytes suggest, so the turn ends by time too.
            if (clock.getAsLong() - begunNanos < passNanos || !connection.isAutoRead()) return;
            isCut = true;
            connection.setAutoRead(false);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            // Without this, HTTP/2 would ask for a read that nothing takes back.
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
