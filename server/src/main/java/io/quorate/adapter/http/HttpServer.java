package io.quorate.adapter.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.adapter.tls.TlsPort;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Serves {@code /livez}, {@code /readyz}, {@code /metrics} and {@code /console} on a thread of its
 * own. Any thread may open and close it. All connections belong to that one thread.
 */
public record HttpServer(EventLoopGroup thread, Channel listener, ConnectionLimit connections)
        implements AutoCloseable {

    /** How many connections may wait to be accepted. */
    private static final int BACKLOG = 128;

    /**
     * The content to serve.
     *
     * @param live whether the process should be left running; needs no quorum
     * @param ready whether clients should use this node
     * @param readyForAny whether this node can serve at least one keyspace
     * @param metrics in the Prometheus text format, version 0.0.4
     * @param console the web console's backend
     * @param names the host names of this node, in lower case; any IP address is accepted too
     * @param authority authorizes access to the console's data and the metrics
     * @param areMetricsOpen whether the metrics are public even while authentication is on
     */
    public record Pages(
            HealthProbe live,
            HealthProbe ready,
            HealthProbe readyForAny,
            Supplier<String> metrics,
            Console console,
            List<String> names,
            Authority authority,
            boolean areMetricsOpen) {}

    /** Opens the server. If the address is not available, throws and leaves nothing open. */
    public static HttpServer open(
            InetSocketAddress address, TlsPort tls, Pages pages, HttpLimits limits)
            throws IOException {
        var threads = new DefaultThreadFactory("http", true);
        var loop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
        var access = new AccessCheck(pages.authority(), loop);
        var router = new HttpRouter(pages, tls.mode(), access);
        var streams = new EventStreams(pages.console(), access);
        var connections = new ConnectionLimit(limits.connectionsMax(), tls::evictOldest);
        var decoding =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(HttpLimits.REQUEST_LINE_BYTES_MAX)
                        .setMaxHeaderSize(HttpLimits.HEADER_BYTES_MAX);
        var handlers =
                new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        channel.pipeline()
                                .addLast(connections)
                                .addLast(tls.newHandlers())
                                .addLast(new HttpServerCodec(decoding))
                                .addLast(new HttpObjectAggregator(HttpLimits.BODY_BYTES_MAX, true))
                                .addLast(new HttpConnection(router, streams, limits));
                    }
                };
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childHandler(handlers)
                        .bind(address)
                        .awaitUninterruptibly();
        if (bound.isSuccess()) return new HttpServer(loop, bound.channel(), connections);
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        String where = address.getHostString() + ":" + address.getPort();
        throw new IOException(
                "cannot listen for HTTP on " + where + ": " + bound.cause().getMessage(),
                bound.cause());
    }

    /** The bound address, with the actual port if port 0 was requested. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /** The number of connections that were closed at once because of the limit. */
    public long refused() {
        return connections.refused();
    }

    /** Closes every connection and waits for the thread to end. */
    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
