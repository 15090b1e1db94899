package io.quorate.transport;

import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.quorate.adapter.tls.TlsDialler;
import io.quorate.adapter.tls.TlsFailures;
import io.quorate.adapter.tls.TlsMode;
import io.quorate.core.NodeId;
import io.quorate.wire.Address;

import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/** Chooses epoll if available, else NIO. Sockets and their event loop must use the same one. */
public final class Sockets {

    /** How long sent bytes may stay unacknowledged before a peer's connection counts as broken. */
    private static final int UNACKNOWLEDGED_MILLIS = 2_000;

    private Sockets() {}

    /** An event loop for these sockets, with one thread. */
    public static EventLoopGroup newLoop(ThreadFactory thread) {
        var io = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new MultiThreadIoEventLoopGroup(1, thread, io);
    }

    public static ServerChannel server(ConnectionTracker connections) {
        ServerChannel listening =
                Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        listening.pipeline().addLast(connections);
        return listening;
    }

    public static Class<? extends Channel> client() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /**
     * A builder for a channel to a node. Each new connection uses the then current certificates.
     * The remote certificate must name {@code node} or, if that is empty, any node of this cluster.
     */
    public static NettyChannelBuilder channelTo(
            EventLoopGroup loop, Address address, TlsDialler tls, Optional<NodeId> node) {
        var builder =
                NettyChannelBuilder.forTarget(address.target())
                        .eventLoopGroup(loop)
                        .directExecutor()
                        .disableRetry()
                        .usePlaintext();
        if (tls.mode() == TlsMode.OFF) return builder.channelType(client());
        return builder.channelFactory(() -> {
            Channel socket =
                    Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
            socket.pipeline().addLast(tls.newHandler(node), new GreetingGate());
            return socket;
        });
    }

    /** Describes a failed call's status, with the TLS failure if that was the cause. */
    public static String describe(Status status) {
        return status.getCode()
                + " "
                + TlsFailures.explain(status.getCause())
                        .map(why -> "TLS: " + why)
                        .orElse(status.getDescription());
    }

    /** Sets TCP_USER_TIMEOUT, so that a connection breaks soon after its other end has vanished. */
    public static void setTcpUserTimeout(NettyChannelBuilder builder) {
        if (!Epoll.isAvailable()) return;
        builder.withOption(EpollChannelOption.TCP_USER_TIMEOUT, UNACKNOWLEDGED_MILLIS);
    }
}
