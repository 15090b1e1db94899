package io.quorate.client.internal.route;

/** How a call is routed: how sure it must be of its keyspace's group before it is sent. */
public enum RoutingMode {
    /**
     * The client sends the call to the keyspace's cached group, or else to group 1. That is safe
     * because the request names its keyspace, so a wrong group refuses it.
     */
    GUESSED,
    /**
     * The client uses the keyspace's cached group, or else looks it up first. For a request that
     * does not name its keyspace, or that must stay in order with others.
     */
    BY_DIRECTORY,
    /**
     * The client uses the cached group, or else looks it up first. For a request that names no
     * keyspace, or must stay in order with others.
     */
    KNOWN,
    /** The client bypasses its route cache, as the request would do harm in a wrong group. */
    CONFIRMED,
    /** As {@link #CONFIRMED}, but with no fallback to group 1 if the keyspace is missing. */
    EXISTING
}
