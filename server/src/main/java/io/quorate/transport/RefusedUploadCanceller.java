package io.quorate.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Resets a stream whose request is already refused, so that the client stops sending the request
 * (RFC 9113, 8.1). gRPC alone would let the client send the rest. A retrying client would then pile
 * up requests in its own memory, and the overloaded member would have to read them all. The reset
 * is sent after the call's responses and status, so the client still gets those. Each connection
 * has one instance, which runs on the event loop.
 */
public final class RefusedUploadCanceller extends ChannelInboundHandlerAdapter {

    /** Installs the listener at the first read, by when gRPC has added its HTTP/2 handler. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        var http = context.pipeline().get(Http2ConnectionHandler.class);
        if (http != null) {
            http.connection()
                    .addListener(new ResetListener(http, context.pipeline().context(http)));
            context.pipeline().remove(this);
        }
        context.fireChannelRead(bytes);
    }

    private static final class ResetListener extends Http2ConnectionAdapter {

        private final Http2ConnectionHandler http;
        private final ChannelHandlerContext context;

        ResetListener(Http2ConnectionHandler http, ChannelHandlerContext context) {
            this.http = http;
            this.context = context;
        }

        /** Defers the reset to a later task, because Netty calls this in the middle of a write. */
        @Override
        public void onStreamHalfClosed(Http2Stream stream) {
            if (isRefusedAndSending(stream)) context.executor().execute(() -> stop(stream));
        }

        private void stop(Http2Stream stream) {
            if (!isRefusedAndSending(stream)) return;
            long code = Http2Error.NO_ERROR.code();
            var _ = http.resetStream(context, stream.id(), code, context.newPromise());
            context.flush();
        }

        private static boolean isRefusedAndSending(Http2Stream stream) {
            return stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL;
        }
    }
}
