package io.quorate.client;

import io.quorate.client.core.Endpoint;

import java.util.ArrayList;
import java.util.List;

/** The connections to one endpoint, each made at its first use. Owned by the event loop. */
final class EndpointLinks {

    /** Creates a connection to an endpoint. */
    interface Dialler {
        Link dial(Endpoint endpoint, int windowBytes, long nowNanos);
    }

    private final ClientContext core;
    private final Endpoint endpoint;
    private final Dialler dialler;
    private final List<Link> all = new ArrayList<>();
    private final List<WatchConnection> watchConnections = new ArrayList<>();
    private Link calls;
    private Link pipes;

    EndpointLinks(ClientContext core, Endpoint endpoint, Dialler dialler) {
        this.core = core;
        this.endpoint = endpoint;
        this.dialler = dialler;
    }

    String address() {
        return endpoint.address();
    }

    Link forCalls(long nowNanos) {
        if (calls == null) calls = toAnyMember(Link.WINDOW_BYTES, nowNanos);
        return calls;
    }

    /** The connection for batch streams. It is separate, so that a full stream delays no call. */
    Link forPipes(long nowNanos) {
        if (pipes == null) pipes = toAnyMember(Link.WINDOW_BYTES, nowNanos);
        return pipes;
    }

    /** A connection with capacity for one more watch. */
    WatchConnection forWatch(long nowNanos) {
        for (WatchConnection connection : watchConnections) {
            if (connection.hasCapacity()) return connection;
        }
        var added = new WatchConnection(toAnyMember(Link.WATCH_BYTES, nowNanos));
        watchConnections.add(added);
        return added;
    }

    /** A new connection, which the caller shuts down. A load balancer may send it to any member. */
    Link another(long nowNanos) {
        all.removeIf(link -> link.channel().isTerminated());
        return dial(Link.WINDOW_BYTES, nowNanos);
    }

    private Link toAnyMember(int windowBytes, long nowNanos) {
        Link link = dial(windowBytes, nowNanos);
        link.reconnectBy(new Reconnector(core, endpoint, link.channel(), nowNanos));
        return link;
    }

    private Link dial(int windowBytes, long nowNanos) {
        Link link = dialler.dial(endpoint, windowBytes, nowNanos);
        all.add(link);
        return link;
    }

    /** Closes each connection once the calls on it have ended. */
    void retire() {
        for (Link link : all) link.channel().shutdown();
    }

    void close() {
        for (Link link : all) link.close();
    }
}
