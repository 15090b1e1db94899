package io.quorate.transport;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.channel.Channel;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;

/**
 * Raises the read limit of peer connections, so that each event loop iteration reads all that a
 * member has sent. With Netty's default of 1 MiB per iteration, log entries would wait for seconds
 * under client load, and so would the heartbeats behind them.
 */
public record PeerReadAhead(ConnectionTracker connections) implements ServerInterceptor {

    /**
     * How many buffers are read from a peer per event loop iteration. At 64 KiB each, they hold the
     * 8 MiB that a leader may have in flight.
     */
    static final int BUFFERS_MAX = 128;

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
