package io.quorate.call.memory;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.transport.ConnectionTracker;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Limits inbound buffers under overload, by ending streams whose clients have sent ahead before
 * they use up the off-heap memory. HTTP/2 lets each stream send a flow-control window that its
 * service has not asked for, and nothing else limits the sum of these windows. Runs on the event
 * loop.
 */
@Sharable
public final class InboundBufferLimiter extends ChannelInboundHandlerAdapter {

    /** The check interval, short enough that a fast network cannot fill the remaining memory. */
    private static final long CHECK_NANOS = 20_000_000;

    /**
     * If all streams together buffer no more unrequested bytes than this, they are not the cause of
     * memory pressure.
     */
    private static final long HARMLESS_BYTES = 16 << 20;

    private final List<ConnectionTracker> ports;
    private final RequestStreams streams;
    private final ResponseBudget budget;
    private final Executor loop;
    private long checkedNanos = System.nanoTime();

    public InboundBufferLimiter(
            List<ConnectionTracker> ports,
            RequestStreams streams,
            ResponseBudget budget,
            Executor loop) {
        this.ports = List.copyOf(ports);
        this.streams = streams;
        this.loop = loop;
        this.budget = budget;
    }

    /** Checks only while bytes arrive, so that an idle node can sleep. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        long now = System.nanoTime();
        if (now - checkedNanos < CHECK_NANOS) return;
        checkedNanos = now;
        check();
    }

    /**
     * Under memory pressure, refuses all streams whose clients have sent data that the service has
     * not asked for yet. Streams share buffers, so ending only some might free nothing.
     */
    public void check() {
        if (!budget.isUnderPressure()) return;
        List<OpenStream> ahead =
                ports.stream()
                        .flatMap(port -> OpenStream.allOf(port).stream())
                        .filter(this::hasSentAhead)
                        .toList();
        if (unrequestedBytes(ahead) <= HARMLESS_BYTES) return;
        ahead.forEach(streams::refuseRest);
        // Check again two event loop tasks later: in the first a pipeline refuses its requests, and
        // in the second gRPC sends the refusal and frees buffers.
        loop.execute(() -> loop.execute(() -> resetIfOverrun(ahead)));
    }

    /**
     * Resets streams if the buffers are still far over budget. A reset leaves outcomes unknown, so
     * it hits as few streams as possible, first those whose clients read nothing.
     */
    private void resetIfOverrun(List<OpenStream> ahead) {
        if (!budget.isOverrun()) return;
        var order =
                Comparator.comparing(OpenStream::hasPendingResponses)
                        .thenComparingLong(this::unrequestedBytes);
        List<OpenStream> worstFirst =
                ahead.stream().filter(this::hasSentAhead).sorted(order.reversed()).toList();
        long left = unrequestedBytes(worstFirst);
        for (OpenStream open : worstFirst) {
            if (left <= HARMLESS_BYTES) return;
            left -= unrequestedBytes(open);
            open.reset();
        }
    }

    private boolean hasSentAhead(OpenStream open) {
        return unrequestedBytes(open) > 0;
    }

    private long unrequestedBytes(List<OpenStream> ahead) {
        return ahead.stream().mapToLong(this::unrequestedBytes).sum();
    }

    private long unrequestedBytes(OpenStream open) {
        return open.isEnded() ? 0 : open.unconsumedBytes() + streams.refusedBytes(open);
    }
}
