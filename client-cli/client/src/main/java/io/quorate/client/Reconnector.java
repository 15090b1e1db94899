package io.quorate.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.quorate.client.core.Endpoint;

/**
 * Gives a channel a new connection when the member behind it cannot work, because a balancer may
 * lead the next one to another member. Calls that are under way stay on the old connection. Owned
 * by the event loop.
 */
final class Reconnector {

    /** gRPC keeps an old connection for five seconds, so reconnects are rate-limited. */
    private static final long PACE_NANOS = 1_000_000_000L;

    /** How many may come at once after a quiet time. */
    private static final int BURST = 4;

    /** A balancer accepts connections for a member that is paused. Doubles each time. */
    private static final long HANDSHAKE_NANOS = 1_000_000_000L;

    /** TLS takes longer on a busy member, and a handshake that is given up adds to its work. */
    private static final long TLS_HANDSHAKE_NANOS = 2 * HANDSHAKE_NANOS;

    private static final long HANDSHAKE_NANOS_MAX = 8 * HANDSHAKE_NANOS;

    private final ClientContext core;
    private final Endpoint endpoint;
    private final ManagedChannel channel;
    private final long handshakeNanos;
    private long reconnectedNanos;
    private long paidUntilNanos;
    private boolean isWatching;

    Reconnector(ClientContext core, Endpoint endpoint, ManagedChannel channel, long nowNanos) {
        this.core = core;
        this.endpoint = endpoint;
        this.channel = channel;
        this.handshakeNanos = core.security().isEncrypted() ? TLS_HANDSHAKE_NANOS : HANDSHAKE_NANOS;
        this.reconnectedNanos = nowNanos;
        this.paidUntilNanos = nowNanos;
    }

    /** An attempt has failed. One that began on an earlier connection says nothing of this one. */
    void failed(GroupContext group, long beganNanos, long nowNanos) {
        if (!group.routing().isTroubled(endpoint) || beganNanos - reconnectedNanos < 0) return;
        if (!is(ConnectivityState.READY) || !core.routing().mayBeBalanced(endpoint)) return;
        long debtNanos = Math.max(0, paidUntilNanos - nowNanos);
        if (debtNanos > (BURST - 1) * PACE_NANOS) return;
        paidUntilNanos = nowNanos + debtNanos + PACE_NANOS;
        reconnectedNanos = nowNanos;
        channel.enterIdle();
    }

    /** An attempt waits for a connection. */
    void connecting() {
        if (isWatching || !core.routing().mayBeBalanced(endpoint)) return;
        isWatching = true;
        watch(handshakeNanos, reconnectedNanos);
    }

    private void watch(long nanos, long sinceNanos) {
        core.schedule(
                nanos,
                () -> {
                    isWatching = is(ConnectivityState.CONNECTING);
                    if (!isWatching) return;
                    if (sinceNanos != reconnectedNanos) {
                        watch(handshakeNanos, reconnectedNanos);
                        return;
                    }
                    channel.enterIdle();
                    watch(Math.min(2 * nanos, HANDSHAKE_NANOS_MAX), sinceNanos);
                });
    }

    private boolean is(ConnectivityState state) {
        return channel.getState(false) == state;
    }
}
