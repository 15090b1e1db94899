package io.quorate.adapter.grpc.memory;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.adapter.grpc.transport.ConnectionTracker;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Limits inbound buffers under overload. It ends streams whose clients have sent ahead, before
 * their requests use up the memory outside the heap. HTTP/2 lets each stream send a window that its
 * service has not asked for, and nothing else limits the sum of these windows. On the loop.
 */
@Sharable
public final class InboundBufferLimiter extends ChannelInboundHandlerAdapter {

    /** How often to check: so often that a fast network cannot fill the rest of the memory. */
    private static final long CHECK_NANOS = 20_000_000;

    /** If all streams together have sent no more ahead, something else fills the buffers. */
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

    /** Streams share their buffers, so ending only some of them might free nothing. */
    public void check() {
        if (!budget.isUnderPressure()) return;
        List<OpenStream> ahead =
                ports.stream()
                        .flatMap(port -> OpenStream.allOf(port).stream())
                        .filter(open -> unrequestedBytes(open) > 0)
                        .toList();
        if (unrequestedBytes(ahead) <= HARMLESS_BYTES) return;
        ahead.forEach(streams::refuseRest);
        // A pipeline refuses in one task, and gRPC writes the refusal and frees buffers in the
        // next.
        loop.execute(() -> loop.execute(() -> resetIfOverrun(ahead)));
    }

    /**
     * A reset leaves outcomes unknown, so it hits as few streams as possible, and first those whose
     * clients read neither their responses nor their refusals.
     */
    private void resetIfOverrun(List<OpenStream> ahead) {
        if (!budget.isOverrun()) return;
        List<OpenStream> worstFirst =
                ahead.stream()
                        .filter(open -> unrequestedBytes(open) > 0)
                        .sorted(
                                Comparator.comparing(OpenStream::hasPendingResponses)
                                        .thenComparingLong(this::unrequestedBytes)
                                        .reversed())
                        .toList();
        long left = unrequestedBytes(worstFirst);
        for (OpenStream open : worstFirst) {
            if (left <= HARMLESS_BYTES) return;
            left -= unrequestedBytes(open);
            open.reset();
        }
    }

    private long unrequestedBytes(List<OpenStream> ahead) {
        return ahead.stream().mapToLong(this::unrequestedBytes).sum();
    }

    private long unrequestedBytes(OpenStream open) {
        return open.isEnded() ? 0 : open.unconsumedBytes() + streams.refusedBytes(open);
    }
}
