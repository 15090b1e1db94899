package io.quorate.core.dynamo;

import io.quorate.core.NodeId;

/**
 * A graceful shutdown. From its beginning on this replica refuses new writes and the reads of others.
 * It is over when the writes that it took are answered, and no member can still send it one.
 */
final class Shutdown {

    /**
     * How long after a response a write may still come from the member that got it: the time for
     * which {@link Forwarding} trusts a response, and a slow round trip.
     */
    private static final long LINGER_NANOS = 500_000_000;

    private final Site site;
    private final Agenda.Timer linger;
    private long quietFromNanos;
    private boolean hasAnswered;
    private boolean isBegun;
    private int openWrites;

    Shutdown(Site site) {
        this.site = site;
        this.linger = site.agenda.timer();
    }

    void begin() {
        isBegun = true;
        if (hasAnswered) linger.set(quietFromNanos - site.agenda.nowNanos(), () -> {});
    }

    boolean isBegun() {
        return isBegun;
    }

    boolean isUnderWay() {
        return isBegun && (openWrites > 0 || linger.isSet());
    }

    void writeBegins() {
        openWrites++;
    }

    void writeEnds() {
        openWrites--;
    }

    /** A member was sent a response on which it may send writes. */
    void answered(NodeId member) {
        if (member.equals(site.self)) return;
        hasAnswered = true;
        quietFromNanos = site.agenda.nowNanos() + LINGER_NANOS;
        if (isBegun) linger.set(LINGER_NANOS, () -> {});
    }
}
