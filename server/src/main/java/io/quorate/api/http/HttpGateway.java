package io.quorate.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.quorate.adapter.tls.Negotiated;
import io.quorate.adapter.tls.Protocol;
import io.quorate.call.memory.CallMemory;
import io.quorate.transport.IdleClientCloser;
import io.quorate.transport.KeepAlive;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Finds the connections that may use the HTTP routes, and puts a translation between them and gRPC.
 */
@Sharable
public final class HttpGateway extends ChannelInboundHandlerAdapter {

    /** A key of 8 KiB fits, even if each byte is escaped. */
    private static final int REQUEST_LINE_BYTES_MAX = 32 << 10;

    private static final int HEADER_BYTES_MAX = 16 << 10;
    private static final int KEEP_ALIVE_PROBES = 4;

    private static final String TOO_MANY =
            """
            HTTP/1.1 429 Too Many Requests\r
            content-type: text/plain\r
            retry-after: 1\r
            connection: close\r
            \r
            this member is overloaded (limit reached: HTTP connections)
            """;

    /** Guards against DNS rebinding. */
    public interface Hosts {
        boolean isOwn(String host, boolean isEncrypted);
    }

    private final CallMemory memory;
    private final Executor pool;
    private final Hosts hosts;
    private final EtcdJsonApi etcd;
    private final Uploads uploads;
    private final GatewaySlots slots;

    /**
     * @param pool translates large messages; must not be the loop
     * @param isCatchingUp whether etcd's API turns clients away; any thread asks
     */
    public HttpGateway(
            CallMemory memory,
            Executor pool,
            Hosts hosts,
            String etcdVersion,
            BooleanSupplier isCatchingUp) {
        this.memory = memory;
        this.pool = pool;
        this.hosts = hosts;
        this.etcd = new EtcdJsonApi(etcdVersion, isCatchingUp);
        this.uploads = new Uploads(memory.requests());
        this.slots = new GatewaySlots(memory.heapBytes());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof Negotiated connection) || connection.protocol() == Protocol.HTTP_2)
            context.fireUserEventTriggered(event);
        else if (slots.take(context.channel())) translate(context, connection);
        else refuse(context, connection);
        if (event instanceof Negotiated && !context.isRemoved()) context.pipeline().remove(this);
    }

    private void refuse(ChannelHandlerContext context, Negotiated connection) {
        memory.requests().countRefusal();
        context.pipeline()
                .addAfter(
                        context.name(),
                        null,
                        new SimpleChannelInboundHandler<ByteBuf>() {
                            @Override
                            protected void channelRead0(
                                    ChannelHandlerContext unused, ByteBuf dropped) {}
                        });
        String answer = connection.protocol() == Protocol.HTTP_1 ? TOO_MANY : "";
        context.writeAndFlush(Unpooled.copiedBuffer(answer, US_ASCII))
                .addListener(ChannelFutureListener.CLOSE);
    }

    /** gRPC greets as soon as it gets the event, and reads only from then on. */
    private void translate(ChannelHandlerContext context, Negotiated connection) {
        var tunnel = new GrpcTunnel();
        var limits =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX);
        var keys = new KeyApi(host -> hosts.isOwn(host, connection.isEncrypted()));
        Supplier<GatewayConnection> translations =
                () ->
                        new GatewayConnection(
                                tunnel,
                                uri -> EtcdJsonApi.serves(uri) ? etcd : keys,
                                uploads,
                                memory,
                                pool);
        boolean isMixed = connection.protocol() == Protocol.MIXED_HTTP_2;
        List<ChannelHandler> handlers =
                isMixed
                        ? new MixedConnection(tunnel, translations, slots).handlers()
                        : List.of(
                                new HttpResponseEncoder(),
                                new HttpRequestDecoder(limits),
                                translations.get());
        ChannelHandlerContext last = context;
        for (ChannelHandler handler : handlers)
            last = context.pipeline().addAfter(last.name(), null, handler).context(handler);
        context.pipeline().addAfter(last.name(), null, tunnel);
        useTcpKeepAlive(context.channel());
        context.fireUserEventTriggered(connection);
        tunnel.connect();
        if (isMixed) tunnel.shareWindow(MixedConnection.STREAMS_MAX);
    }

    /** HTTP/1.1 has no pings, and the client of a watch is silent. */
    private static void useTcpKeepAlive(Channel connection) {
        connection.pipeline().remove(IdleClientCloser.class);
        KeepAlive times = KeepAlive.DEFAULT;
        connection.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        if (!Epoll.isAvailable()) return;
        connection
                .config()
                .setOptions(
                        Map.of(
                                EpollChannelOption.TCP_KEEPIDLE,
                                (int) times.idleTime().toSeconds(),
                                EpollChannelOption.TCP_KEEPINTVL,
                                (int) times.timeout().toSeconds() / KEEP_ALIVE_PROBES,
                                EpollChannelOption.TCP_KEEPCNT,
                                KEEP_ALIVE_PROBES));
    }
}
