package io.quorate.client.internal.call;

import io.quorate.v1.KeyspaceRoute;

import java.util.Optional;

/**
 * Decides whether a call trusts a member's report of which group holds a keyspace (a route). A
 * partitioned member may report the route of a deleted keyspace. So if a route is unconfirmed, the
 * call asks other members first. If none can confirm it, then group 1, which stores all routes, has
 * no majority. The call then uses the newest route reported, so that keyspaces outside group 1 stay
 * available. Owned by the event loop.
 */
public final class RouteCheck {

    /** The most members to ask which group holds a keyspace. Four is a majority of seven. */
    static final int RESPONSES_MAX = 4;

    /** How long a call keeps asking members to confirm which group holds a keyspace. */
    static final long SEARCH_NANOS = 1_000_000_000L;

    private final Routes routes;
    private Optional<KeyspaceRoute> newest = Optional.empty();
    private String keyspace = "";
    private int responses;
    private long firstNanos;

    public RouteCheck(Routes routes) {
        this.routes = routes;
    }

    /**
     * Judges a member's answer about which group holds a keyspace. Returns the route to use, or
     * empty if the client should ask another member.
     */
    Optional<KeyspaceRoute> decide(long nowNanos, KeyspaceRoute route) {
        boolean hasEnded = routes.hasEnded(route);
        if (!hasEnded && !route.getUnconfirmed()) return follow(route);
        if (!keyspace.equals(route.getKeyspace())) {
            keyspace = route.getKeyspace();
            newest = Optional.empty();
            responses = 0;
            firstNanos = nowNanos;
        }
        // Discard a route to a deleted group only if the reporting member marked it as unconfirmed.
        // Without that mark, the route may still be current: group 1 keeps a route until
        // the group's deletion is complete. Also, older releases never set the mark.
        boolean isKnownAsOld = hasEnded && route.getUnconfirmed();
        if (!isKnownAsOld && route.getGroup() > newest.map(KeyspaceRoute::getGroup).orElse(0)) {
            newest = Optional.of(route);
        }
        boolean searchesOn = ++responses < RESPONSES_MAX && nowNanos - firstNanos < SEARCH_NANOS;
        return searchesOn ? Optional.empty() : newest.flatMap(this::follow);
    }

    private Optional<KeyspaceRoute> follow(KeyspaceRoute route) {
        keyspace = "";
        return Optional.of(route);
    }

    /** Returns whether to trust a route that a member reported, and caches it if so. */
    public boolean learns(KeyspaceRoute route) {
        Optional<KeyspaceRoute> followed = decide(System.nanoTime(), route);
        followed.ifPresent(routes::learn);
        return followed.isPresent();
    }
}
