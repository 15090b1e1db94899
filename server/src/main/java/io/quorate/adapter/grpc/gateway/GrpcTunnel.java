package io.quorate.adapter.grpc.gateway;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.ReferenceCountUtil;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP/2 client within a connection's pipeline. The gRPC server behind it takes it for the other
 * end of the socket. It has one call at a time. On the loop.
 */
final class GrpcTunnel extends ChannelOutboundHandlerAdapter {

    /** The event for the pipeline when gRPC wants to close the connection. */
    record Closing() {}

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final Frames frames = new Frames();
    private final ArrayDeque<Object> fromServer = new ArrayDeque<>();
    private ChannelHandlerContext server;
    private Optional<TunnelCall> current = Optional.empty();

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        server = context;
    }

    /** Greets the server. */
    void connect() {
        client.config().setAllocator(server.alloc());
        var codec = Http2FrameCodecBuilder.forClient().gracefulShutdownTimeoutMillis(0).build();
        client.pipeline().addLast(new ToServer(), codec, frames);
        client.flush();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        fromServer.forEach(ReferenceCountUtil::release);
        fromServer.clear();
        var _ = client.close();
    }

    /**
     * @param onProgress runs when a response or the end may have arrived
     */
    TunnelCall start(String method, Map<String, String> metadata, Runnable onProgress) {
        var headers =
                new DefaultHttp2Headers()
                        .method("POST")
                        .scheme("http")
                        .authority("gateway")
                        .path("/" + method);
        headers.add("content-type", "application/grpc").add("te", "trailers");
        metadata.forEach(headers::add);
        Http2FrameStream stream = frames.newStream();
        var call = new TunnelCall(client, stream, onProgress);
        current = Optional.of(call);
        var _ = call.write(new DefaultHttp2HeadersFrame(headers));
        return call;
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
        fromServer.add(bytes);
        promise.trySuccess();
    }

    /** In a later task, because the server is in the middle of a write. */
    @Override
    public void flush(ChannelHandlerContext context) {
        if (!fromServer.isEmpty()) context.executor().execute(this::deliver);
    }

    private void deliver() {
        while (!fromServer.isEmpty()) client.pipeline().fireChannelRead(fromServer.poll());
        client.pipeline().fireChannelReadComplete();
        current.ifPresent(TunnelCall::progress);
    }

    /** The last response may still be on its way through the translation. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        context.channel().closeFuture().addListener(_ -> promise.trySuccess());
        context.executor()
                .execute(
                        () -> {
                            deliver();
                            current.ifPresent(TunnelCall::abort);
                            context.pipeline().fireUserEventTriggered(new Closing());
                        });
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
            if (frame instanceof Http2StreamFrame ofCall)
                current.ifPresent(call -> call.received(ofCall));
            ReferenceCountUtil.release(frame);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            current.ifPresent(TunnelCall::abort);
        }
    }
}
