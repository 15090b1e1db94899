package io.quorate.transport;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** A gRPC server on loopback with the sockets of a node, and the channels of its clients. */
public final class LoopbackGrpcServer implements AutoCloseable {

    private final Server server;
    private final List<ManagedChannel> channels = new ArrayList<>();

    public LoopbackGrpcServer(
            TestEventLoop on,
            ConnectionTracker connections,
            UnaryOperator<NettyServerBuilder> own) {
        var builder =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .bossEventLoopGroup(on.loop)
                        .workerEventLoopGroup(on.loop)
                        .channelFactory(() -> Sockets.server(connections))
                        .directExecutor();
        try {
            server = own.apply(builder).build().start();
        } catch (IOException unbound) {
            throw new UncheckedIOException(unbound);
        }
    }

    public int port() {
        return server.getPort();
    }

    /** A channel that closes with the server. */
    public ManagedChannel dial(UnaryOperator<NettyChannelBuilder> own) {
        var builder = NettyChannelBuilder.forAddress("127.0.0.1", port()).usePlaintext();
        channels.add(own.apply(builder).build());
        return channels.getLast();
    }

    public ManagedChannel dial() {
        return dial(UnaryOperator.identity());
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        server.shutdownNow();
    }
}
