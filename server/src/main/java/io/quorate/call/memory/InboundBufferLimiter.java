package io.quorate.call.memory;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Keeps unread requests from using up the off-heap memory. On each stream, HTTP/2 lets a client
 * send a whole flow-control window of data before the service reads any. Nothing else limits the
 * sum of these windows. Under overload, this class ends the streams that have unread data buffered.
 * Runs on the event loop.
 */
@Sharable
public final class InboundBufferLimiter extends ChannelInboundHandlerAdapter {

    /**
     * How often the off-heap memory is checked: so often that even a fast network cannot fill the
     * remaining memory between two checks.
     */
    private static final long CHECK_NANOS = 20_000_000;

    /** While all streams together buffer at most this many unread bytes, none is aborted. */
    private static final long HARMLESS_BYTES = 16 << 20;

    private final RequestStreams streams;
    private final ResponseBudget budget;
    private final Executor loop;
    private long checkedNanos = System.nanoTime();

    public InboundBufferLimiter(RequestStreams streams, ResponseBudget budget, Executor loop) {
        this.streams = streams;
        this.loop = loop;
        this.budget = budget;
    }

    /** Checks the buffers after socket reads, since a timer would keep waking an idle node. */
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
        List<OpenStream> ahead = streams.all().filter(this::hasSentAhead).toList();
        if (unrequestedBytes(ahead) <= HARMLESS_BYTES) return;
        ahead.forEach(streams::refuseRest);
        // Check the buffers again after two event loop tasks. In the first task, the services
        // refuse the streams. In the second, gRPC sends the refusals and frees the buffers.
        loop.execute(() -> loop.execute(() -> resetIfOverrun(ahead)));
    }

    /**
     * Resets streams if the inbound buffers are still far over budget. A reset leaves the client
     * unsure which of its operations took effect, so as few streams as possible are reset. Streams
     * whose clients do not read their responses are reset first.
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
