package io.quorate.adapter.grpc.transport;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.channel.Channel;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;

/**
 * Lets each pass of the loop read all that another member's link has brought. Netty reads 1 MiB of
 * a connection in a pass. While clients make the passes long, entries would then wait for seconds,
 * and the heartbeats behind them. On the loop.
 */
public final class PeerReadAhead implements ServerInterceptor {

    /** Buffers have up to 64 KiB, so these hold the 8 MiB that a leader sends unacknowledged. */
    static final int BUFFERS_MAX = 128;

    private final ConnectionTracker connections;

    public PeerReadAhead(ConnectionTracker connections) {
        this.connections = connections;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        connections.of(call).ifPresent(PeerReadAhead::readFurther);
        return next.startCall(call, headers);
    }

    private static void readFurther(Channel connection) {
        MaxMessagesRecvByteBufAllocator reads = connection.config().getRecvByteBufAllocator();
        reads.maxMessagesPerRead(BUFFERS_MAX);
    }
}
