package io.quorate.client;

import io.grpc.ConnectivityState;

import java.util.Set;

/**
 * Monitors the connection state of a channel. Counts reconnects, and logs
 * when an endpoint cannot be reached, and when it can be reached again. While it cannot connect, it has the host name resolved again.
 */
final class Connections {

    private final Link link;
    private final String endpoint;
    private final Set<String> outOfReach;
    private final Core core;
    private boolean hasConnected;

    /** Owned by the event loop. */
    private boolean isLookPlanned;

    /**
     * @param outOfReach the endpoints that cannot be reached; an endpoint may have several channels
     */
    Connections(Link link, String endpoint, Set<String> outOfReach, Core core) {
        this.link = link;
        this.endpoint = endpoint;
        this.outOfReach = outOfReach;
        this.core = core;
    }

    /** The channel calls this again whenever its state has changed. */
    void follow() {
        ConnectivityState state = link.channel().getState(false);
        switch (state) {
            case SHUTDOWN -> {
                return;
            }
            case IDLE -> {}
            case CONNECTING -> core.execute(this::lookSoon);
            case READY -> connected();
            case TRANSIENT_FAILURE -> failed();
        }
        link.channel().notifyWhenStateChanged(state, this::follow);
    }

    private void failed() {
        if (outOfReach.add(endpoint)) Log.info("{} cannot be reached", endpoint);
        core.execute(this::look);
    }

    /**
     * An address that is gone does not refuse, so gRPC would wait for it until its time is over.
     */
    private void lookSoon() {
        if (isLookPlanned || !link.hasName()) return;
        isLookPlanned = true;
        core.afterwards(
                Link.LOOK_PACE_NANOS,
                () -> {
                    isLookPlanned = false;
                    look();
                });
    }

    private void look() {
        ConnectivityState state = link.channel().getState(false);
        if (state != ConnectivityState.CONNECTING && state != ConnectivityState.TRANSIENT_FAILURE)
            return;
        link.lookAgain(System.nanoTime());
        lookSoon();
    }

    private void connected() {
        if (outOfReach.remove(endpoint)) Log.info("{} can be reached again", endpoint);
        if (hasConnected) core.metrics().reconnected();
        hasConnected = true;
    }
}
