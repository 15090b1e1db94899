package io.quorate.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.Attributes;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.quorate.adapter.tls.Negotiated;
import io.quorate.adapter.tls.Protocol;
import io.quorate.api.LocalClient;
import io.quorate.call.memory.CallMemory;
import io.quorate.transport.GreetingGate;
import io.quorate.transport.IdleClientCloser;
import io.quorate.transport.KeepAlive;
import io.quorate.transport.RefusedUploadCanceller;
import io.quorate.transport.RemoteEnd;
import io.quorate.wire.AuthorizationHeader;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves the HTTP APIs on the client port, and hands gRPC connections to the gRPC server. Runs on
 * the event loop.
 */
public final class HttpGateway {

    /** The longest request line. A key of 8 KiB fits, even if each byte is escaped. */
    private static final int REQUEST_LINE_BYTES_MAX = 32 << 10;

    /**
     * The size limit of a request's headers: room for the longest authentication token, plus the
     * same amount for all other headers.
     */
    private static final int HEADER_BYTES_MAX = 2 * AuthorizationHeader.TOKEN_BYTES_MAX;

    private static final int KEEP_ALIVE_PROBES = 4;

    /** The timeout for a new connection's first bytes, and separately for its HTTP/2 handshake. */
    public static final long HANDSHAKE_SECONDS_MAX = 10;

    private static final String TOO_MANY =
            """
            HTTP/1.1 429 Too Many Requests\r
            content-type: text/plain\r
            retry-after: 1\r
            connection: close\r
            \r
            this member is overloaded (limit reached: HTTP connections)
            """;

    /** Decides whether a Host header names this node, to guard against DNS rebinding. */
    public interface Hosts {
        boolean isOwn(String host, boolean isEncrypted);
    }

    /** The event that tells a connection to close once its current request is answered. */
    record Stopping() {}

    /**
     * The event that tells a connection to answer its current request with an error, because the
     * server is stopping and will wait no longer.
     */
    record Stopped() {}

    final LocalClient client;
    final CallMemory memory;
    final Executor pool;
    final Uploads uploads;
    private final Hosts hosts;
    private final EtcdJsonApi etcd;
    private final GatewaySlots slots;

    /**
     * The connections that this gateway must close itself. A connection leaves this set when it is
     * handed to the gRPC server.
     */
    private final ChannelGroup connections;

    /**
     * @param pool the executor that translates large messages; must not be the event loop
     * @param isCatchingUp whether this node is still catching up with the cluster, and therefore
     *     refuses etcd clients; may be called on any thread
     */
    public HttpGateway(
            LocalClient client,
            CallMemory memory,
            Executor pool,
            Hosts hosts,
            String etcdVersion,
            BooleanSupplier isCatchingUp) {
        this.client = client;
        this.memory = memory;
        this.pool = pool;
        this.hosts = hosts;
        this.etcd = new EtcdJsonApi(etcdVersion, isCatchingUp);
        this.uploads = new Uploads(memory.requests());
        this.slots = new GatewaySlots(memory.heapBytes());
        this.connections = new DefaultChannelGroup(client.loop());
    }

    /**
     * Creates the handler for a new connection. Add it after all other handlers of this server. It
     * expects the only handler behind it in the Netty pipeline to be the one that gRPC installs.
     */
    public ChannelHandler newHandler() {
        return new ProtocolSwitch();
    }

    /** Lets each connection finish its request, and then closes it. Any thread may call this. */
    public void stop() {
        connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(new Stopping()));
    }

    /**
     * Waits up to {@code waitMillis} for connections to close, and then ends the calls that are
     * still open. Blocks, so do not call it on the event loop.
     */
    public void stopNow(long waitMillis) {
        var _ = connections.newCloseFuture().awaitUninterruptibly(waitMillis);
        connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(new Stopped()));
    }

    /**
     * Installs the handlers for a connection's protocol once that protocol is known. The gRPC
     * server's handlers are held back until then, so that an HTTP/1.1 connection does not use the
     * memory of a gRPC connection.
     */
    private final class ProtocolSwitch extends ChannelInboundHandlerAdapter {

        private ChannelHandler grpcInitializer;
        private Future<?> timer;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            grpcInitializer = context.pipeline().removeLast();
            connections.add(context.channel());
            Runnable close = () -> close(context);
            timer = context.executor().schedule(close, HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            timer.cancel(false);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            switch (event) {
                case Negotiated connection -> choose(context, connection);
                case Stopping _ -> close(context);
                default -> context.fireUserEventTriggered(event);
            }
        }

        private void choose(ChannelHandlerContext context, Negotiated connection) {
            Protocol protocol = connection.protocol();
            if (protocol != Protocol.HTTP_2 && !slots.take(context.channel())) {
                memory.requests().countRefusal();
                String answer = protocol == Protocol.HTTP_1 ? TOO_MANY : "";
                context.writeAndFlush(Unpooled.copiedBuffer(answer, US_ASCII))
                        .addListener(ChannelFutureListener.CLOSE);
                return;
            }
            if (protocol != Protocol.HTTP_2) useTcpKeepAlive(context.channel());
            switch (protocol) {
                case HTTP_1 -> serveHttp1(context, connection);
                case MIXED_HTTP_2 -> serveMixed(context, connection);
                case HTTP_2 -> {
                    startGrpc(context);
                    context.fireUserEventTriggered(connection);
                }
            }
            if (!context.isRemoved()) context.pipeline().remove(this);
        }

        /**
         * Hands the connection to the gRPC server, which sends its HTTP/2 preface once it gets the
         * event {@link Negotiated}.
         */
        private void startGrpc(ChannelHandlerContext context) {
            connections.remove(context.channel());
            context.pipeline()
                    .addLast(new RefusedUploadCanceller(), new GreetingGate(), grpcInitializer);
        }

        private void serveHttp1(ChannelHandlerContext context, Negotiated connection) {
            var limits =
                    new HttpDecoderConfig()
                            .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
                            .setMaxHeaderSize(HEADER_BYTES_MAX);
            context.pipeline()
                    .addLast(
                            new HttpResponseEncoder(),
                            new HttpRequestDecoder(limits),
                            translations(context.channel(), connection).get());
        }

        private void serveMixed(ChannelHandlerContext context, Negotiated connection) {
            startGrpc(context);
            var tunnel = new GrpcTunnel();
            var mixed =
                    new MixedConnection(tunnel, translations(context.channel(), connection), slots);
            ChannelHandlerContext last = context;
            for (ChannelHandler handler : mixed.handlers())
                last = context.pipeline().addAfter(last.name(), null, handler).context(handler);
            context.pipeline().addAfter(last.name(), null, tunnel);
            context.fireUserEventTriggered(connection);
            tunnel.connect();
        }

        /**
         * Closes the connection after a failed handshake or a connection reset. Reports nothing,
         * because the TLS code reports its own failures.
         */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            close(context);
        }

        private static void close(ChannelHandlerContext context) {
            var _ = context.close();
        }
    }

    private Supplier<GatewayConnection> translations(Channel channel, Negotiated connection) {
        var keys = new KeyApi(host -> hosts.isOwn(host, connection.isEncrypted()));
        Attributes attributes = RemoteEnd.attributesOf(channel, connection);
        Function<String, HttpApi> apiOfUri = uri -> EtcdJsonApi.serves(uri) ? etcd : keys;
        return () -> new GatewayConnection(this, attributes, apiOfUri);
    }

    /** Detects dead clients, since HTTP/1.1 has no pings and a watching client sends nothing. */
    private static void useTcpKeepAlive(Channel connection) {
        connection.pipeline().remove(IdleClientCloser.class);
        KeepAlive times = KeepAlive.DEFAULT;
        ChannelConfig socket = connection.config();
        socket.setOption(ChannelOption.SO_KEEPALIVE, true);
        if (!Epoll.isAvailable()) return;
        int intervalSeconds = (int) times.timeout().toSeconds() / KEEP_ALIVE_PROBES;
        socket.setOption(EpollChannelOption.TCP_KEEPIDLE, (int) times.idleTime().toSeconds());
        socket.setOption(EpollChannelOption.TCP_KEEPINTVL, intervalSeconds);
        socket.setOption(EpollChannelOption.TCP_KEEPCNT, KEEP_ALIVE_PROBES);
    }
}
