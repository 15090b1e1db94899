package io.quorate.adapter.grpc.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Tells a client to stop sending a request that is refused already (RFC 9113, 8.1). gRPC would let
 * it send the rest. A client that tries again would then pile up requests in its own memory, and
 * the overloaded member would have to read them all. The reset follows the call's responses and its
 * end, so the client keeps these. One for each connection; on the loop.
 */
public final class RefusedUploadCanceller extends ChannelInboundHandlerAdapter {

    /** gRPC adds its handler after this one, but before the first bytes. */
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

        /** Netty calls this in the middle of a write. */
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
