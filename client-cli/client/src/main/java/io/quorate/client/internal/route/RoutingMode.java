package io.quorate.client.internal.route;

/** How a call is routed: whether the client guesses its keyspace's group, or looks it up first. */
public enum RoutingMode {
    /**
     * The client sends the call to the keyspace's cached group, or else to group 1. That is safe
     * because the request names its keyspace, so a wrong group refuses it.
     */
    GUESSED,
    /**
     * The client always sends the call first to group 1, which holds the directory of keyspaces. If
     * the keyspace lives in another group, the client retries in that group. This mode is for
     * requests that describe, change or repair a keyspace.
     */
    BY_DIRECTORY,
    /**
     * The client takes the keyspace's group from its cache, or else looks it up before sending.
     * Used when the request message has no keyspace field for the server to check, as with leases.
     * Also used for requests that must stay in order.
     */
    KNOWN,
    /**
     * The client always looks up the keyspace's group instead of using its cache, because the
     * request would do harm in a wrong group.
     */
    CONFIRMED,
    /**
     * As {@link #CONFIRMED}, but the call fails if the keyspace does not exist. With CONFIRMED,
     * such a call is sent to group 1.
     */
    EXISTING
}
