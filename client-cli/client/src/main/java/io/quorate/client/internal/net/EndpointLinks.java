package io.quorate.client.internal.net;

import io.quorate.client.core.Endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The connections to one endpoint, each made at its first use. Owned by the event loop. */
public final class EndpointLinks {

    final Endpoint endpoint;
    private final Links links;
    private final AtomicBoolean bypassesCache = new AtomicBoolean();
    private final List<Link> all = new ArrayList<>();
    private final List<Link> forWatches = new ArrayList<>();
    private Link calls;
    private Link pipes;

    EndpointLinks(Links links, Endpoint endpoint) {
        this.links = links;
        this.endpoint = endpoint;
    }

    public Link forCalls(long nowNanos) {
        if (calls == null) calls = toAnyMember(Link.WINDOW_BYTES, nowNanos);
        return calls;
    }

    /**
     * The connection for streams of batched operations. It is separate from the other connections,
     * so that a congested stream does not delay single calls.
     */
    public Link forPipes(long nowNanos) {
        if (pipes == null) pipes = toAnyMember(Link.WINDOW_BYTES, nowNanos);
        return pipes;
    }

    /**
     * A connection with capacity for one more watch. Watches have connections of their own, so that
     * a slow consumer delays no other call.
     */
    public Link forWatch(long nowNanos) {
        for (Link link : forWatches) {
            if (link.hasCapacityForWatch()) return link;
        }
        Link added = toAnyMember(Link.WATCH_BYTES, nowNanos);
        forWatches.add(added);
        return added;
    }

    /** A new connection, which the caller shuts down. A load balancer may send it to any member. */
    public Link another(long nowNanos) {
        all.removeIf(link -> link.channel().isTerminated());
        return dial(Link.WINDOW_BYTES, nowNanos);
    }

    private Link toAnyMember(int windowBytes, long nowNanos) {
        Link link = dial(windowBytes, nowNanos);
        link.reconnectBy(new Reconnector(links, endpoint, link.channel(), nowNanos));
        return link;
    }

    private Link dial(int windowBytes, long nowNanos) {
        var name = new EndpointName(links, bypassesCache);
        var link = new Link(links, endpoint, name, windowBytes, nowNanos);
        new ConnectionMonitor(links, link, endpoint.address()).follow();
        all.add(link);
        return link;
    }

    /** Closes each connection once the calls on it have ended. */
    void retire() {
        for (Link link : all) link.channel().shutdown();
    }

    void close() {
        for (Link link : all) link.channel().shutdownNow();
    }
}
