package io.quorate.adapter.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import java.util.List;

/** Tells TLS, HTTP/2 and HTTP/1.1 apart by the first two bytes, and then leaves the pipeline. */
final class ProtocolDetector extends ByteToMessageDecoder {

    /** The content type of a record that begins a handshake (RFC 8446, section 5.1). */
    private static final byte TLS_HANDSHAKE = 22;

    /**
     * The first two bytes of HTTP/2's preface "PRI" (RFC 9113, section 3.4). In HTTP/1.1, only
     * WebDAV methods begin with them.
     */
    private static final short HTTP_2_PREFACE = ('P' << 8) | 'R';

    /** Handles a connection once its protocol is known. Each method returns false to refuse it. */
    interface Routes {

        /** Handles a TLS connection. May add handlers after {@code context}. */
        boolean tls(ChannelHandlerContext context);

        boolean plain(ChannelHandlerContext context, Protocol protocol);
    }

    private final Routes routes;
    private boolean isRefused;

    ProtocolDetector(Routes routes) {
        this.routes = routes;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!isRefused) {
            if (in.readableBytes() < Short.BYTES) return;
            isRefused = !route(context, in);
        }
        if (isRefused) in.skipBytes(in.readableBytes());
        else context.pipeline().remove(this);
    }

    private boolean route(ChannelHandlerContext context, ByteBuf in) {
        if (in.getByte(in.readerIndex()) == TLS_HANDSHAKE) return routes.tls(context);
        boolean isHttp2 = in.getShort(in.readerIndex()) == HTTP_2_PREFACE;
        return routes.plain(context, isHttp2 ? Protocol.HTTP_2 : Protocol.HTTP_1);
    }
}
