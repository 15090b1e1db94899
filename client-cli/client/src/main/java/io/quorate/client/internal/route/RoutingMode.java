package io.quorate.client.internal.route;

/** How a call is routed: how sure it must be of its keyspace's group before it is sent. */
public enum RoutingMode {
    /**
     * The request names the keyspace, so a wrong group refuses it. It tries the remembered group,
     * or else group 1.
     */
    GUESSED,
    /**
     * As {@link #GUESSED}, but always tries group 1 first, which holds the list of all keyspaces.
     */
    BY_DIRECTORY,
    /**
     * The client uses the cached group, or else looks it up first. For a request that names no
     * keyspace, or must stay in order with others.
     */
    KNOWN,
    /** The client looks the group up anew, because the request would do harm in a wrong one. */
    CONFIRMED,
    /** As {@link #CONFIRMED}, but with no fallback to group 1 if the keyspace is missing. */
    EXISTING
}
