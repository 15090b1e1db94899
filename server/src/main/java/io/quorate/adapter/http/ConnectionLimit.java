package io.quorate.adapter.http;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.function.BooleanSupplier;

/** Closes connections above a limit. All connections share it, on their one thread. */
@Sharable
@SuppressWarnings("FutureReturnValueIgnored") // A channel that fails to close is closed.
final class ConnectionLimit extends ChannelInboundHandlerAdapter {

    private final int connectionsMax;
    private final BooleanSupplier evict;
    private int open;
    private volatile long refused;

    /**
     * @param evict closes a connection for a newer one, and returns whether it has found one
     */
    ConnectionLimit(int connectionsMax, BooleanSupplier evict) {
        this.evict = evict;
        this.connectionsMax = connectionsMax;
    }

    /** The number of connections that were closed. Any thread may ask. */
    long refused() {
        return refused;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        open++;
        if (open > connectionsMax && !evict.getAsBoolean()) {
            refused = refused + 1;
            context.close();
        } else {
            context.fireChannelActive();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        open--;
        context.fireChannelInactive();
    }
}
