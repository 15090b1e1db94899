package io.quorate.api.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.ReferenceCountUtil;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Carries gRPC calls from a {@link MixedConnection} (an HTTP/2 connection with both gRPC calls and
 * HTTP API requests) to the gRPC server. The tunnel is an in-memory HTTP/2 client inside the
 * connection's Netty pipeline. To the gRPC server, the tunnel looks like the remote client. Runs on
 * the event loop.
 */
final class GrpcTunnel extends ChannelOutboundHandlerAdapter {

    /** The Netty pipeline event fired when the gRPC server wants to close the connection. */
    record Closing() {}

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final Frames frames = new Frames();
    private final ArrayDeque<Object> fromServer = new ArrayDeque<>();
    private ChannelHandlerContext server;
    private Runnable onGoAway = () -> {};
    private final Map<Http2FrameStream, GrpcRelay> streams = new LinkedHashMap<>();

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        server = context;
    }

    /** Sets the action to run when the gRPC server sends GOAWAY, and so accepts no new calls. */
    void onGoAway(Runnable action) {
        onGoAway = action;
    }

    void connect() {
        client.config().setAllocator(server.alloc());
        var codec = Http2FrameCodecBuilder.forClient().gracefulShutdownTimeoutMillis(0).build();
        client.pipeline().addLast(new ToServer(), codec, frames);
        client.flush();
        var _ =
                client.writeAndFlush(
                        new DefaultHttp2WindowUpdateFrame(MixedConnection.EXTRA_WINDOW_BYTES));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        fromServer.forEach(ReferenceCountUtil::release);
        fromServer.clear();
        var _ = client.close();
    }

    /**
     * Opens a stream through the tunnel for one gRPC call. Returns a handler that relays between
     * the new stream and {@code ofClient}, the remote client's HTTP/2 stream.
     */
    GrpcRelay relay(Channel ofClient) {
        Http2FrameStream stream = frames.newStream();
        var relay = new GrpcRelay(ofClient, client, stream);
        streams.put(stream, relay);
        return relay;
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
        fromServer.add(bytes);
        promise.trySuccess();
    }

    /**
     * Delivers the gRPC server's output to the tunnel's client. Does so in a later event loop task,
     * because the server is still inside its write call.
     */
    @Override
    public void flush(ChannelHandlerContext context) {
        if (!fromServer.isEmpty()) context.executor().execute(this::deliver);
    }

    private void deliver() {
        while (!fromServer.isEmpty()) client.pipeline().fireChannelRead(fromServer.poll());
        client.pipeline().fireChannelReadComplete();
        streams.values().removeIf(GrpcRelay::isClosed);
    }

    /**
     * Called when the gRPC server closes the connection. The close is deferred to a later event
     * loop task, so that the server's last response can be relayed first.
     */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        context.channel().closeFuture().addListener(_ -> promise.trySuccess());
        context.executor()
                .execute(() -> {
                    deliver();
                    abortAll();
                    context.pipeline().fireUserEventTriggered(new Closing());
                });
    }

    private void abortAll() {
        streams.values().removeIf(GrpcRelay::isClosed);
        List.copyOf(streams.values()).forEach(GrpcRelay::abort);
    }

    private final class ToServer extends ChannelOutboundHandlerAdapter {

        @Override
        public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
            if (server.channel().isActive()) server.fireChannelRead(bytes);
            else ReferenceCountUtil.release(bytes);
            promise.trySuccess();
        }

        @Override
        public void flush(ChannelHandlerContext context) {
            if (server.channel().isActive()) server.fireChannelReadComplete();
        }
    }

    private final class Frames extends Http2ChannelDuplexHandler {

        @Override
        public void channelRead(ChannelHandlerContext context, Object frame) {
            if (frame instanceof Http2StreamFrame streamFrame
                    && streams.containsKey(streamFrame.stream()))
                streams.get(streamFrame.stream()).received(streamFrame);
            if (frame instanceof Http2GoAwayFrame) onGoAway.run();
            ReferenceCountUtil.release(frame);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            abortAll();
        }
    }
}
