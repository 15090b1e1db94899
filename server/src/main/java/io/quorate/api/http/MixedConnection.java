package io.quorate.api.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.util.ReferenceCountUtil;
import io.quorate.adapter.tls.Negotiated;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * An HTTP/2 connection with both gRPC calls and HTTP API requests. The gRPC calls pass unchanged
 * through a {@code GrpcTunnel} to the gRPC server. The HTTP requests are translated into in-process
 * API calls. Runs on the event loop.
 */
final class MixedConnection extends ChannelInboundHandlerAdapter {

    /**
     * The most concurrent HTTP/2 streams on one connection. A proxy that needs more streams opens
     * another connection.
     */
    private static final int STREAMS_MAX = 256;

    /**
     * The bytes added to a connection's HTTP/2 flow-control window. Without this extra room,
     * stalled streams could use up the window and block the connection's other streams.
     */
    static final int EXTRA_WINDOW_BYTES = 2 * STREAMS_MAX * Http2CodecUtil.DEFAULT_WINDOW_SIZE;

    /**
     * The size limit of a request's headers. It leaves room for a session token, and for a path
     * with an 8 KiB key in which every byte is escaped.
     */
    private static final int HEADER_BYTES_MAX = 96 << 10;

    private static final long IDLE_SECONDS = 60;
    private static final long CLOSE_MILLIS_MAX = 10_000;

    private final GrpcTunnel tunnel;
    private final Supplier<GatewayConnection> translations;
    private final GatewaySlots slots;
    private final Http2FrameCodec codec =
            Http2FrameCodecBuilder.forServer()
                    .initialSettings(
                            Http2Settings.defaultSettings()
                                    .maxConcurrentStreams(STREAMS_MAX)
                                    .maxHeaderListSize(HEADER_BYTES_MAX))
                    .gracefulShutdownTimeoutMillis(CLOSE_MILLIS_MAX)
                    // Turn off Netty's rate limit on RST_STREAM frames. A proxy could exceed the
                    // limit, because it sends the stream resets of all its clients over one
                    // connection.
                    .decoderEnforceMaxRstFramesPerWindow(0, 0)
                    .encoderEnforceMaxRstFramesPerWindow(0, 0)
                    .build();

    private boolean wasUsed = true;

    MixedConnection(
            GrpcTunnel tunnel, Supplier<GatewayConnection> translations, GatewaySlots slots) {
        this.tunnel = tunnel;
        this.translations = translations;
        this.slots = slots;
    }

    /** The Netty handlers between the socket and the {@code GrpcTunnel}, in order. */
    List<ChannelHandler> handlers() {
        var streams =
                new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        wasUsed = true;
                        stream.pipeline().addLast(new StreamRouter());
                    }
                };
        return List.of(codec, new Http2MultiplexHandler(streams), this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        var _ = context.writeAndFlush(new DefaultHttp2WindowUpdateFrame(EXTRA_WINDOW_BYTES));
        tunnel.onGoAway(() -> {
            if (codec.connection().goAwaySent()) return;
            var _ = context.writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
        });
        long period = IDLE_SECONDS / 2;
        Runnable close = () -> closeIfIdle(context);
        var check =
                context.executor().scheduleWithFixedDelay(close, period, period, TimeUnit.SECONDS);
        context.channel().closeFuture().addListener(_ -> check.cancel(false));
    }

    private void closeIfIdle(ChannelHandlerContext context) {
        if (!wasUsed) {
            var _ = context.close();
        }
        wasUsed = codec.connection().numActiveStreams() > 0;
    }

    /** Discards connection-level frames, which the codec has already handled. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        ReferenceCountUtil.release(frame);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof GrpcTunnel.Closing) {
            var _ = context.close();
        } else if (event instanceof Negotiated) {
            context.fireUserEventTriggered(event);
        } else {
            ReferenceCountUtil.release(event);
        }
    }

    /** Closes the connection, except on an HTTP/2 error, which the codec answers itself. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null) return;
        var _ = context.close();
    }

    /** Chooses a stream's handlers, gRPC or HTTP, from its first frame. */
    private final class StreamRouter extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object frame) {
            Channel stream = context.channel();
            if (!(frame instanceof Http2HeadersFrame request) || !slots.take(stream)) {
                ReferenceCountUtil.release(frame);
                context.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.REFUSED_STREAM))
                        .addListener(ChannelFutureListener.CLOSE);
                return;
            }
            if (request.headers().get("content-type", "").toString().startsWith("application/grpc"))
                stream.pipeline().addLast(tunnel.relay(stream));
            else
                stream.pipeline()
                        .addLast(new Http2StreamFrameToHttpObjectCodec(true), translations.get());
            context.fireChannelRead(frame);
            if (!context.isRemoved()) context.pipeline().remove(this);
        }
    }
}
