package io.quorate.call.memory;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.quorate.transport.ConnectionTracker;

import java.util.ArrayList;
import java.util.List;

/** A gRPC call's HTTP/2 stream. Exposes the buffered bytes, which gRPC hides. Event loop only. */
record OpenStream(ChannelHandlerContext context, Http2ConnectionHandler http, Http2Stream stream) {

    static List<OpenStream> allOf(ConnectionTracker connections) {
        List<OpenStream> all = new ArrayList<>();
        for (Channel connection : connections.open()) {
            var http = connection.pipeline().get(GrpcHttp2ConnectionHandler.class);
            if (http == null) continue;
            ChannelHandlerContext context = connection.pipeline().context(http);
            try {
                http.connection()
                        .forEachActiveStream(
                                stream -> all.add(new OpenStream(context, http, stream)));
            } catch (Http2Exception impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        return all;
    }

    /** The stream that a connection's client has opened last. */
    static OpenStream newestOf(Channel connection) {
        var http = connection.pipeline().get(GrpcHttp2ConnectionHandler.class);
        Http2Stream newest =
                http.connection().stream(http.connection().remote().lastStreamCreated());
        return new OpenStream(connection.pipeline().context(http), http, newest);
    }

    /** Whether the call's end was sent. gRPC then drops whatever the client still sends. */
    boolean isEnded() {
        return !stream.state().localSideOpen();
    }

    /** Whether HTTP/2 flow control is holding back responses until the client reads more. */
    boolean hasPendingResponses() {
        return http.connection().remote().flowController().hasFlowControlled(stream);
    }

    /** How many more bytes the client would accept. */
    int window() {
        return http.connection().remote().flowController().windowSize(stream);
    }

    /** The bytes that the client has sent and the service has not asked for yet. */
    int unconsumedBytes() {
        return http.connection().local().flowController().unconsumedBytes(stream);
    }

    /** Resets the stream. The service sees a cancel, and the client gets ENHANCE_YOUR_CALM. */
    void reset() {
        long code = Http2Error.ENHANCE_YOUR_CALM.code();
        try {
            http.decoder().frameListener().onRstStreamRead(context, stream.id(), code);
        } catch (Http2Exception impossible) {
            throw new IllegalStateException(impossible);
        }
        var _ = http.resetStream(context, stream.id(), code, context.newPromise());
        context.flush();
    }
}
