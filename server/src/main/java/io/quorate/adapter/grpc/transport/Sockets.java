package io.quorate.adapter.grpc.transport;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/**
 * Uses epoll's sockets where they are available, and NIO's otherwise. They must be of the same kind
 * as the event loop.
 */
public final class Sockets {

    /** How long sent bytes may stay unacknowledged before a peer's connection counts as broken. */
    private static final int UNACKNOWLEDGED_MILLIS = 2_000;

    private Sockets() {}

    /** A listening socket. */
    public static ServerChannel server(ConnectionTracker connections) {
        ServerChannel listening =
                Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        listening.pipeline().addLast(connections);
        return listening;
    }

    public static Class<? extends Channel> client() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /** Makes a connection notice that its other end has vanished. */
    public static void setTcpUserTimeout(NettyChannelBuilder builder) {
        if (!Epoll.isAvailable()) return;
        builder.withOption(EpollChannelOption.TCP_USER_TIMEOUT, UNACKNOWLEDGED_MILLIS);
    }
}
