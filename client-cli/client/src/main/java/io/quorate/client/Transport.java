package io.quorate.client;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.quorate.client.internal.net.WriteCoalescer;

/** How the client's event loop waits for its sockets. */
public enum Transport {
    /** Uses Linux's epoll, for throughput. Falls back to {@link #NIO} if epoll is unavailable. */
    EPOLL,
    /** The JDK's own selector: starts faster. */
    NIO;

    private boolean isEpoll() {
        return this == EPOLL && Epoll.isAvailable();
    }

    IoHandlerFactory ioHandler() {
        return isEpoll() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    /** A socket that is not connected yet. */
    Channel socket() {
        Channel socket = isEpoll() ? new EpollSocketChannel() : new NioSocketChannel();
        socket.pipeline().addFirst(new WriteCoalescer());
        return socket;
    }
}
