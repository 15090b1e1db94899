package io.quorate.adapter.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import java.util.List;

/**
 * A Netty handler that detects TLS, HTTP/2 or HTTP/1.1 by the first two bytes, and then removes
 * itself from the pipeline.
 */
abstract class ProtocolDetector extends ByteToMessageDecoder {

    /** The content type of a record that begins a handshake (RFC 8446, section 5.1). */
    private static final byte TLS_HANDSHAKE = 22;

    /**
     * The bytes "PR", which begin HTTP/2's preface (RFC 9113, section 3.4). The only HTTP/1.1
     * requests that begin with "PR" are those of WebDAV, such as PROPFIND.
     */
    private static final short HTTP_2_PREFACE = ('P' << 8) | 'R';

    private boolean isRefused;

    /** Handles a TLS connection; false refuses it. May add handlers after {@code context}. */
    abstract boolean tls(ChannelHandlerContext context);

    /** Handles a connection without TLS. Returns false to refuse it. */
    abstract boolean plain(ChannelHandlerContext context, Protocol protocol);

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
        if (in.getByte(in.readerIndex()) == TLS_HANDSHAKE) return tls(context);
        boolean isHttp2 = in.getShort(in.readerIndex()) == HTTP_2_PREFACE;
        return plain(context, isHttp2 ? Protocol.HTTP_2 : Protocol.HTTP_1);
    }
}
