package io.quorate.api.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.ReferenceCountUtil;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * An HTTP/2 client inside a connection's Netty pipeline. To the gRPC server behind it, it looks
 * like the remote end of the socket. Runs on the event loop.
 */
final class GrpcTunnel extends ChannelOutboundHandlerAdapter {

    /** The event for the pipeline when gRPC wants to close the connection. */
    record Closing() {}

    /** The client's end of one stream. */
    interface Stream {

        void received(Http2StreamFrame frame);

        /** A response or the end may have arrived. */
        void progress();

        /** The server has closed the connection. */
        void abort();

        /** Whether the stream is closed, and needs no more callbacks. */
        boolean isClosed();
    }

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final Frames frames = new Frames();
    private final ArrayDeque<Object> fromServer = new ArrayDeque<>();
    private ChannelHandlerContext server;
    private Runnable onGoAway = () -> {};
    private final Map<Http2FrameStream, Stream> streams = new LinkedHashMap<>();

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        server = context;
    }

    /** Sets what runs when the server takes no new calls on this connection. */
    void onGoAway(Runnable action) {
        onGoAway = action;
    }

    /** Opens the HTTP/2 connection to the gRPC server. */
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
        TunnelCall call = open((channel, stream) -> new TunnelCall(channel, stream, onProgress));
        var _ = call.write(new DefaultHttp2HeadersFrame(headers));
        return call;
    }

    /**
     * @param maker gets the channel to which the stream's frames are written
     */
    <S extends Stream> S open(BiFunction<Channel, Http2FrameStream, S> maker) {
        Http2FrameStream stream = frames.newStream();
        S made = maker.apply(client, stream);
        streams.put(stream, made);
        return made;
    }

    /**
     * Enlarges the connection's flow-control window for this many streams, so that a stalled one
     * blocks no other.
     */
    void shareWindow(int count) {
        var _ =
                client.writeAndFlush(
                        new DefaultHttp2WindowUpdateFrame(
                                2 * count * Http2CodecUtil.DEFAULT_WINDOW_SIZE));
    }

    private List<Stream> openStreams() {
        streams.values().removeIf(Stream::isClosed);
        return List.copyOf(streams.values());
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
        fromServer.add(bytes);
        promise.trySuccess();
    }

    /** Delivers the server's bytes in a later task, because the server is mid-write. */
    @Override
    public void flush(ChannelHandlerContext context) {
        if (!fromServer.isEmpty()) context.executor().execute(this::deliver);
    }

    private void deliver() {
        while (!fromServer.isEmpty()) client.pipeline().fireChannelRead(fromServer.poll());
        client.pipeline().fireChannelReadComplete();
        openStreams().forEach(Stream::progress);
    }

    /** Defers the server's close, because its last response may still be in translation. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        context.channel().closeFuture().addListener(_ -> promise.trySuccess());
        context.executor()
                .execute(
                        () -> {
                            deliver();
                            abortAll();
                            context.pipeline().fireUserEventTriggered(new Closing());
                        });
    }

    private void abortAll() {
        for (Stream stream : openStreams()) {
            stream.abort();
            stream.progress();
        }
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
            if (frame instanceof Http2StreamFrame its && streams.containsKey(its.stream()))
                streams.get(its.stream()).received(its);
            if (frame instanceof Http2GoAwayFrame) onGoAway.run();
            ReferenceCountUtil.release(frame);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            abortAll();
        }
    }
}
