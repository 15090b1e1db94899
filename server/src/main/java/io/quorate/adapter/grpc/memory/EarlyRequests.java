package io.quorate.adapter.grpc.memory;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.adapter.grpc.transport.Connections;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Limits inbound buffers under overload. It ends streams whose clients have sent ahead, before their requests use up the memory outside the
 * heap. HTTP/2 lets each stream send a window that its service has not asked for, and nothing else
 * limits the sum of these windows. On the loop.
 */
@Sharable
public final class EarlyRequests extends ChannelInboundHandlerAdapter {

    /** How often to check: so often that a fast network cannot fill the rest of the memory. */
    private static final long LOOK_NANOS = 20_000_000;

    /** If all streams together have sent no more ahead, something else fills the buffers. */
    private static final long HARMLESS_BYTES = 16 << 20;

    private final List<Connections> ports;
    private final RequestStreams streams;
    private final AnswerRoom room;
    private final Executor loop;
    private long lookedNanos = System.nanoTime();

    public EarlyRequests(
            List<Connections> ports, RequestStreams streams, AnswerRoom room, Executor loop) {
        this.ports = List.copyOf(ports);
        this.streams = streams;
        this.loop = loop;
        this.room = room;
    }

    /** Checks only while bytes arrive, so that an idle node can sleep. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        long now = System.nanoTime();
        if (now - lookedNanos < LOOK_NANOS) return;
        lookedNanos = now;
        look();
    }

    /** Streams share their buffers, so ending only some of them might free nothing. */
    public void look() {
        if (!room.isCrowded()) return;
        List<OpenStream> ahead =
                ports.stream()
                        .flatMap(port -> OpenStream.allOf(port).stream())
                        .filter(open -> unwantedBytes(open) > 0)
                        .toList();
        if (unwantedBytes(ahead) <= HARMLESS_BYTES) return;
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
        if (!room.isOverrun()) return;
        List<OpenStream> worstFirst =
                ahead.stream()
                        .filter(open -> unwantedBytes(open) > 0)
                        .sorted(
                                Comparator.comparing(OpenStream::hasAnswers)
                                        .thenComparingLong(this::unwantedBytes)
                                        .reversed())
                        .toList();
        long left = unwantedBytes(worstFirst);
        for (OpenStream open : worstFirst) {
            if (left <= HARMLESS_BYTES) return;
            left -= unwantedBytes(open);
            open.end();
        }
    }

    private long unwantedBytes(List<OpenStream> ahead) {
        return ahead.stream().mapToLong(this::unwantedBytes).sum();
    }

    private long unwantedBytes(OpenStream open) {
        return open.isEnded() ? 0 : open.earlyBytes() + streams.refusedBytes(open);
    }
}
