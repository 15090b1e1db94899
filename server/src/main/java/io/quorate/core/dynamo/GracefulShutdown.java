package io.quorate.core.dynamo;

import io.quorate.core.NodeId;

/**
 * A graceful shutdown. From its beginning on this replica refuses new writes and the reads of
 * others. It is over when the writes that it took are answered, and no member can still send it
 * one.
 */
final class GracefulShutdown {

    /**
     * How long after a response a write may still come from the member that got it: the time for
     * which {@link WriteForwarder} trusts a response, and a slow round trip.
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

    /** A member was sent a response on which it may send writes. */
    void onResponseSent(NodeId member) {
        if (member.equals(ctx.self)) return;
        hasResponded = true;
        quietFromNanos = ctx.timers.nowNanos() + LINGER_NANOS;
        if (isBegun) linger.set(LINGER_NANOS, () -> {});
    }
}
