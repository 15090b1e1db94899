package io.quorate.client.internal.net;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Routing;

/**
 * Reconnects a channel when the member behind it is unhealthy, because a load balancer may then
 * pick another member. Calls in flight stay on the old connection. Owned by the event loop.
 */
final class Reconnector {

    /**
     * The rate limit for reconnects: on average, at most one in this time. Without a limit, old
     * connections would pile up, because gRPC keeps each of them open for 5 s.
     */
    private static final long PACE_NANOS = 1_000_000_000L;

    /** How many reconnects may happen in a burst after a quiet period. */
    private static final int BURST = 4;

    /**
     * The initial timeout of a connection's handshake; it doubles on each retry. The connect
     * timeout is not enough, because a load balancer accepts connections even for a frozen member.
     */
    private static final long HANDSHAKE_NANOS = 1_000_000_000L;

    /**
     * The handshake timeout with TLS. It is longer, because a TLS handshake is slower on a busy
     * member and costly to abandon.
     */
    private static final long TLS_HANDSHAKE_NANOS = 2 * HANDSHAKE_NANOS;

    private static final long HANDSHAKE_NANOS_MAX = 8 * HANDSHAKE_NANOS;

    private final Links links;
    private final Endpoint endpoint;
    private final ManagedChannel channel;
    private final long handshakeNanos;
    private long reconnectedNanos;
    private long paidUntilNanos;
    private boolean isWatching;

    Reconnector(Links links, Endpoint endpoint, ManagedChannel channel, long nowNanos) {
        this.links = links;
        this.endpoint = endpoint;
        this.channel = channel;
        this.handshakeNanos =
                links.settings.tls().isPresent() ? TLS_HANDSHAKE_NANOS : HANDSHAKE_NANOS;
        this.reconnectedNanos = nowNanos;
        this.paidUntilNanos = nowNanos;
    }

    /**
     * Handles a failed attempt of a call. If the endpoint may be a load balancer in front of an
     * unhealthy member, reconnects in order to reach another member. Reconnects are rate-limited.
     * Ignores attempts that began before the last reconnect. Returns whether it has reconnected.
     */
    boolean failed(Routing group, long beganNanos, long nowNanos) {
        if (!group.isTroubled(endpoint) || beganNanos - reconnectedNanos < 0) return false;
        if (!is(ConnectivityState.READY) || !links.routing.mayBeBalanced(endpoint)) return false;
        long debtNanos = Math.max(0, paidUntilNanos - nowNanos);
        if (debtNanos > (BURST - 1) * PACE_NANOS) return false;
        paidUntilNanos = nowNanos + debtNanos + PACE_NANOS;
        reconnectedNanos = nowNanos;
        channel.enterIdle();
        return true;
    }

    /** Called when a request has to wait for a connection. Starts the handshake timeout. */
    void connecting() {
        if (isWatching || !links.routing.mayBeBalanced(endpoint)) return;
        isWatching = true;
        watch(handshakeNanos, reconnectedNanos);
    }

    private void watch(long nanos, long sinceNanos) {
        links.loop.schedule(nanos, () -> handshakeTimedOut(nanos, sinceNanos));
    }

    private void handshakeTimedOut(long nanos, long sinceNanos) {
        isWatching = is(ConnectivityState.CONNECTING);
        if (!isWatching) return;
        if (sinceNanos != reconnectedNanos) {
            watch(handshakeNanos, reconnectedNanos);
            return;
        }
        channel.enterIdle();
        watch(Math.min(2 * nanos, HANDSHAKE_NANOS_MAX), sinceNanos);
    }

    private boolean is(ConnectivityState state) {
        return channel.getState(false) == state;
    }
}
