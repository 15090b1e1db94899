package io.quorate.adapter.grpc.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.quorate.adapter.grpc.memory.CallMemory;
import io.quorate.adapter.grpc.transport.IdleClientCloser;
import io.quorate.adapter.grpc.transport.KeepAlive;
import io.quorate.adapter.tls.Negotiated;
import io.quorate.adapter.tls.Protocol;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/** Finds the connections that speak HTTP/1.1, and puts a translation between them and gRPC. */
@Sharable
public final class HttpGateway extends ChannelInboundHandlerAdapter {

    /** A key of 8 KiB fits, even if each byte is escaped. */
    private static final int REQUEST_LINE_BYTES_MAX = 32 << 10;

    private static final int HEADER_BYTES_MAX = 16 << 10;
    private static final int KEEP_ALIVE_PROBES = 4;

    /** Guards against DNS rebinding. */
    public interface Hosts {
        boolean isOwn(String host, boolean isEncrypted);
    }

    private final CallMemory memory;
    private final Executor pool;
    private final Hosts hosts;
    private final EtcdJsonApi etcd;
    private final Uploads uploads;

    /**
     * @param pool translates large messages; must not be the loop
     */
    public HttpGateway(CallMemory memory, Executor pool, Hosts hosts, String etcdVersion) {
        this.memory = memory;
        this.pool = pool;
        this.hosts = hosts;
        this.etcd = new EtcdJsonApi(etcdVersion);
        this.uploads = new Uploads(memory.requests());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Negotiated connection && connection.protocol() == Protocol.HTTP_1)
            translate(context, connection);
        else context.fireUserEventTriggered(event);
        if (event instanceof Negotiated && !context.isRemoved()) context.pipeline().remove(this);
    }

    /** gRPC greets as soon as it gets the event, and reads only from then on. */
    private void translate(ChannelHandlerContext context, Negotiated connection) {
        var tunnel = new GrpcTunnel();
        var limits =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX);
        var keys = new KeyApi(host -> hosts.isOwn(host, connection.isEncrypted()));
        for (ChannelHandler handler :
                List.of(
                        tunnel,
                        new GatewayConnection(
                                tunnel,
                                uri -> EtcdJsonApi.serves(uri) ? etcd : keys,
                                uploads,
                                memory,
                                pool),
                        new HttpRequestDecoder(limits),
                        new HttpResponseEncoder()))
            context.pipeline().addAfter(context.name(), null, handler);
        useTcpKeepAlive(context.channel());
        context.fireUserEventTriggered(connection);
        tunnel.connect();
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
