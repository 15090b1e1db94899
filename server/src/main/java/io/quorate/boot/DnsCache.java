package io.quorate.boot;

import java.security.Security;

/** Limits how long this process caches DNS lookups, both successful and failed ones. */
final class DnsCache {

    /** The JVM reads this as a security property, and gRPC as a system property. */
    static final String TTL_PROPERTY = "networkaddress.cache.ttl";

    private static final String NEGATIVE_TTL_PROPERTY = "networkaddress.cache.negative.ttl";

    /**
     * Much shorter than the wait for a restarting member, and long enough to avoid too many
     * look-ups.
     */
    private static final String TTL_SECONDS = "1";

    private DnsCache() {}

    /**
     * Sets the limits, before any name is looked up. A restarted container may have another
     * address, and while it is down its name has none. By default a JVM remembers an address for 30
     * seconds and a missing one for 10, and for so long two of three members would not find each
     * other.
     */
    static void shortenTtl() {
        Security.setProperty(TTL_PROPERTY, TTL_SECONDS);
        Security.setProperty(NEGATIVE_TTL_PROPERTY, TTL_SECONDS);
        System.setProperty(TTL_PROPERTY, TTL_SECONDS);
    }
}
