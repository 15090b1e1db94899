package io.quorate.client;

/** How a call is routed: how sure it must be of its keyspace's group before it is sent. */
enum RoutingMode {
    /**
     * The request names the keyspace, so a wrong group refuses it. It tries the remembered group,
     * or else group 1.
     */
    GUESSED,
    /** As {@link #GUESSED}, but it asks group 1 first, which holds the directory. */
    BY_DIRECTORY,
    /**
     * The client looks the group up unless it remembers it: the request names no keyspace, or must
     * keep its place among others.
     */
    KNOWN,
    /** The client looks the group up anew, because the request would do harm in a wrong one. */
    CONFIRMED,
    /** As {@link #CONFIRMED}, and group 1 is not used instead if there is no such keyspace. */
    EXISTING
}
