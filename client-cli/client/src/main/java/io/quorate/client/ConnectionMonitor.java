package io.quorate.client;

import io.grpc.ConnectivityState;
import io.quorate.client.internal.Log;

import java.util.Set;

/**
 * Monitors the connection state of a channel. Counts reconnects, and logs when an endpoint cannot
 * be reached, and when it can be reached again. While it cannot connect, it has the host name
 * resolved again.
 */
final class ConnectionMonitor {

    private final Link link;
    private final String endpoint;
    private final Set<String> unreachable;
    private final ClientContext core;
    private boolean hasConnected;

    /** Owned by the event loop. */
    private boolean isResolveScheduled;

    /**
     * @param unreachable the endpoints that cannot be reached; an endpoint may have several
     *     channels
     */
    ConnectionMonitor(Link link, String endpoint, Set<String> unreachable, ClientContext core) {
        this.link = link;
        this.endpoint = endpoint;
        this.unreachable = unreachable;
        this.core = core;
    }

    /** Handles the channel's state, and registers itself to run again at the next change. */
    void follow() {
        ConnectivityState state = link.channel().getState(false);
        switch (state) {
            case SHUTDOWN -> {
                return;
            }
            case IDLE -> {}
            case CONNECTING -> core.execute(this::scheduleResolve);
            case READY -> connected();
            case TRANSIENT_FAILURE -> failed();
        }
        link.channel().notifyWhenStateChanged(state, this::follow);
    }

    private void failed() {
        if (unreachable.add(endpoint)) Log.info("{} cannot be reached", endpoint);
        core.execute(this::resolveAgain);
    }

    /**
     * Schedules a DNS lookup while connecting. A vanished address does not refuse connections, so
     * gRPC would otherwise wait for the whole connect timeout.
     */
    private void scheduleResolve() {
        if (isResolveScheduled || !link.hasName()) return;
        isResolveScheduled = true;
        core.schedule(
                Link.RESOLVE_INTERVAL_NANOS,
                () -> {
                    isResolveScheduled = false;
                    resolveAgain();
                });
    }

    private void resolveAgain() {
        ConnectivityState state = link.channel().getState(false);
        if (state != ConnectivityState.CONNECTING && state != ConnectivityState.TRANSIENT_FAILURE)
            return;
        link.resolveAgain(System.nanoTime());
        scheduleResolve();
    }

    private void connected() {
        if (unreachable.remove(endpoint)) Log.info("{} can be reached again", endpoint);
        if (hasConnected) core.metrics().reconnected();
        hasConnected = true;
    }
}
