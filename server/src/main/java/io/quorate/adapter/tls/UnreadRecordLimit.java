package io.quorate.adapter.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Closes a connection whose peer triggers TLS responses but never reads them. TLS answers each
 * KeyUpdate by itself (RFC 8446, section 4.6.3), so the limits of higher protocols do not count
 * these responses. Each connection has one such handler, between the socket and TLS.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A channel that fails to close is closed.
final class UnreadRecordLimit extends ChannelOutboundHandlerAdapter {

    /**
     * The most TLS records that may be written while the socket's send buffer is full. The limit is
     * high because a merely slow client can cause many records: each call sends two header frames,
     * which HTTP/2 flow control does not hold back.
     */
    static final int RECORDS_MAX = 20_000;

    private int records;

    @Override
    public void write(ChannelHandlerContext context, Object record, ChannelPromise promise) {
        records = context.channel().isWritable() ? 0 : records + 1;
        var _ = context.write(record, promise);
        if (records == RECORDS_MAX) context.executor().execute(context::close);
    }
}
