package io.quorate.adapter.grpc.memory;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.adapter.grpc.transport.Connections;

import java.util.List;

/**
 * Ends streams whose clients have sent ahead, before their requests use up the memory outside the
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
    private final AnswerRoom room;
    private long lookedNanos = System.nanoTime();

    public EarlyRequests(List<Connections> ports, AnswerRoom room) {
        this.ports = List.copyOf(ports);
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
        if (!room.isOverrun()) return;
        List<OpenStream> all =
                ports.stream().flatMap(port -> OpenStream.allOf(port).stream()).toList();
        if (all.stream().mapToLong(OpenStream::earlyBytes).sum() <= HARMLESS_BYTES) return;
        for (OpenStream open : all) {
            if (open.earlyBytes() > 0) open.end();
        }
    }
}
