package io.quorate.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;

import java.util.concurrent.TimeUnit;

/**
 * Closes the connection of a client that sends nothing, not even the response to a ping. While
 * {@link FairReadScheduler} pauses reading from a client, that client does not count as idle. Runs
 * on the event loop.
 */
public final class IdleClientCloser extends IdleStateHandler {

    /**
     * The idle timeout is split into this many periods. A connection closes after this many idle
     * periods in a row. A period does not count if the server has paused reading from the client.
     */
    private static final int PERIODS = 5;

    private int silentPeriods;

    public IdleClientCloser(KeepAlive times) {
        super(
                times.idleTime().plus(times.timeout()).toNanos() / PERIODS,
                0,
                0,
                TimeUnit.NANOSECONDS);
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent period) {
        if (period.isFirst()) silentPeriods = 0;
        if (context.channel().config().isAutoRead() && ++silentPeriods == PERIODS) {
            var _ = context.close();
        }
    }
}
