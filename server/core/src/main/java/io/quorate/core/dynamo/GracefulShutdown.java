package io.quorate.core.dynamo;

import io.quorate.core.NodeId;

/**
 * Tracks a graceful shutdown. Once it begins, this replica refuses new writes and other members'
 * reads. It ends when all accepted writes are answered, and no member can still forward another.
 */
final class GracefulShutdown {

    /**
     * How long a stopping replica keeps waiting for forwarded writes after it last responded to a
     * member. For 100 ms after a response, that member's {@link WriteForwarder} assumes that this
     * replica is up, and may send it writes. The other 400 ms allow for a slow network.
     */
    private static final long LINGER_NANOS = 500_000_000;

    private final RingContext ctx;
    private final Timers.Timer linger;
    private long quietFromNanos;
    private boolean hasResponded;
    private boolean isBegun;
    private int openWrites;

    GracefulShutdown(RingContext ctx) {
        this.ctx = ctx;
        this.linger = ctx.timers.timer();
    }

    void begin() {
        isBegun = true;
        if (hasResponded) linger.set(quietFromNanos - ctx.timers.nowNanos(), () -> {});
    }

    boolean isBegun() {
        return isBegun;
    }

    boolean isInProgress() {
        return isBegun && (openWrites > 0 || linger.isSet());
    }

    void onWriteStarted() {
        openWrites++;
    }

    void onWriteEnded() {
        openWrites--;
    }

    /**
     * Records that this replica has answered a member. That member now assumes the replica is up
     * and may forward writes to it, so a shutdown must wait a little for them.
     */
    void onResponseSent(NodeId member) {
        if (member.equals(ctx.self)) return;
        hasResponded = true;
        quietFromNanos = ctx.timers.nowNanos() + LINGER_NANOS;
        if (isBegun) linger.set(LINGER_NANOS, () -> {});
    }
}
