package io.quorate.client.internal.net;

import io.grpc.ConnectivityState;
import io.quorate.client.internal.Log;

/**
 * Monitors a channel's connection. Counts reconnects, and logs when an endpoint becomes unreachable
 * or reachable again. While the channel cannot connect, triggers new DNS lookups of the host name.
 */
final class ConnectionMonitor {

    private final Link link;
    private final String endpoint;
    private final Links links;
    private boolean hasConnected;

    /** Whether a DNS lookup is scheduled. Used only on the event loop. */
    private boolean isResolveScheduled;

    ConnectionMonitor(Links links, Link link, String endpoint) {
        this.links = links;
        this.link = link;
        this.endpoint = endpoint;
    }

    /** Handles the channel's state, and registers itself to run again at the next change. */
    void follow() {
        ConnectivityState state = link.channel().getState(false);
        switch (state) {
            case SHUTDOWN -> {
                return;
            }
            case IDLE -> {}
            case CONNECTING -> links.loop.execute(this::scheduleResolve);
            case READY -> connected();
            case TRANSIENT_FAILURE -> failed();
        }
        link.channel().notifyWhenStateChanged(state, this::follow);
    }

    private void failed() {
        if (links.unreachable.add(endpoint)) Log.info("{} cannot be reached", endpoint);
        links.loop.execute(this::resolveAgain);
    }

    /**
     * Schedules another DNS lookup while connecting, in case the host has moved. An address that no
     * longer exists sends no refusal, so gRPC would otherwise wait for the whole connect timeout.
     */
    private void scheduleResolve() {
        if (isResolveScheduled || !link.hasName()) return;
        isResolveScheduled = true;
        links.loop.schedule(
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
        if (links.unreachable.remove(endpoint)) Log.info("{} can be reached again", endpoint);
        if (hasConnected) links.settings.reconnected().run();
        hasConnected = true;
    }
}
