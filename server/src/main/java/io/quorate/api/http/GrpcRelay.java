package io.quorate.api.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.ReferenceCountUtil;

import java.util.Optional;

/**
 * Relays the frames of one gRPC call between the client's HTTP/2 stream and a {@link GrpcTunnel},
 * the in-memory connection to the gRPC server. For backpressure, client and server can each send
 * more only after their earlier bytes have been passed on. Runs on the event loop.
 */
final class GrpcRelay extends ChannelInboundHandlerAdapter {

    private final Channel client;
    private final Channel server;
    private final Http2FrameStream stream;

    /** Completes when the server's trailers are written to the client; empty until they arrive. */
    private Optional<ChannelFuture> trailers = Optional.empty();

    /**
     * Creates the relay for one call.
     *
     * @param client the client's HTTP/2 stream
     * @param server the in-memory connection to the gRPC server, on which this call has a stream
     */
    GrpcRelay(Channel client, Channel server, Http2FrameStream stream) {
        this.client = client;
        this.server = server;
        this.stream = stream;
        client.config().setAutoRead(false);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        switch (frame) {
            case Http2HeadersFrame headers ->
                    toServer(copy(headers))
                            .addListener(written -> {
                                if (written.isSuccess()) client.read();
                                else reset(Http2Error.REFUSED_STREAM.code());
                            });
            case Http2DataFrame data -> toServer(copy(data)).addListener(_ -> client.read());
            default -> client.read();
        }
        ReferenceCountUtil.release(frame);
    }

    void received(Http2StreamFrame frame) {
        switch (frame) {
            case Http2HeadersFrame headers -> {
                ChannelFuture written = client.writeAndFlush(copy(headers));
                if (headers.isEndStream()) trailers = Optional.of(written);
            }
            case Http2DataFrame data -> {
                int bytes = data.initialFlowControlledBytes();
                client.writeAndFlush(copy(data)).addListener(_ -> acknowledge(bytes));
            }
            case Http2ResetFrame reset -> reset(reset.errorCode());
            default -> {}
        }
    }

    /**
     * Lets the gRPC server send {@code bytes} more bytes, by an HTTP/2 window update. The update is
     * sent in a later event loop task, because the connection to the server may be in the middle of
     * a read.
     */
    private void acknowledge(int bytes) {
        client.eventLoop()
                .execute(() -> {
                    if (bytes == 0 || !stream.state().remoteSideOpen()) return;
                    var _ = toServer(new DefaultHttp2WindowUpdateFrame(bytes));
                });
    }

    private static Http2StreamFrame copy(Http2HeadersFrame frame) {
        return new DefaultHttp2HeadersFrame(frame.headers(), frame.isEndStream());
    }

    private static Http2StreamFrame copy(Http2DataFrame frame) {
        return new DefaultHttp2DataFrame(frame.content().retain(), frame.isEndStream());
    }

    private ChannelFuture toServer(Http2StreamFrame frame) {
        return server.writeAndFlush(frame.stream(stream));
    }

    /**
     * Resets the client's stream. If the server has already sent its trailers, the reset waits
     * until they have been written to the client.
     */
    private void reset(long errorCode) {
        trailers.orElseGet(client::newSucceededFuture)
                .addListener(_ -> {
                    if (client.isActive())
                        client.writeAndFlush(new DefaultHttp2ResetFrame(errorCode))
                                .addListener(ChannelFutureListener.CLOSE);
                });
    }

    /** Resets the client's stream, because the tunnel to the gRPC server has closed or failed. */
    void abort() {
        reset(Http2Error.CANCEL.code());
    }

    boolean isClosed() {
        return !client.isActive();
    }

    /**
     * Closes the client's stream when the client resets it. Otherwise the stream's Netty channel
     * would stay active as long as it has unread frames.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof Http2ResetFrame)) return;
        var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (stream.state().remoteSideOpen() || stream.state().localSideOpen()) {
            var _ = toServer(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var _ = context.close();
    }
}
