package io.quorate.adapter.http;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.function.BooleanSupplier;

/** Closes connections above a limit. One instance serves all connections, on one thread. */
@Sharable
@SuppressWarnings("FutureReturnValueIgnored") // A channel that fails to close is closed.
final class ConnectionLimit extends ChannelInboundHandlerAdapter {

    private final int connectionsMax;
    private final BooleanSupplier evict;
    private int open;
    private volatile long refused;

    /** {@code evict} closes an old connection to make room, or returns false if it finds none. */
    ConnectionLimit(int connectionsMax, BooleanSupplier evict) {
        this.evict = evict;
        this.connectionsMax = connectionsMax;
    }

    /** The number of connections refused because of the limit. Thread-safe. */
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
