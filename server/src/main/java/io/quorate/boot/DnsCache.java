package io.quorate.boot;

import java.security.Security;

/** Limits how long this process caches DNS lookups, both successful and failed ones. */
final class DnsCache {

    /** The DNS cache time. The JVM reads it as a security property, gRPC as a system property. */
    static final String TTL_PROPERTY = "networkaddress.cache.ttl";

    private static final String NEGATIVE_TTL_PROPERTY = "networkaddress.cache.negative.ttl";

    /** Cache DNS for one second: that limits lookups, and is far shorter than a member restart. */
    private static final String TTL_SECONDS = "1";

    private DnsCache() {}

    /**
     * Sets the TTLs; call it before any lookup. A restarted container may have a new address, and
     * has none while it is down. By default a JVM caches an address for 30 seconds and a failed
     * lookup for 10, which would keep members from finding each other for that long.
     */
    static void shortenTtl() {
        Security.setProperty(TTL_PROPERTY, TTL_SECONDS);
        Security.setProperty(NEGATIVE_TTL_PROPERTY, TTL_SECONDS);
        System.setProperty(TTL_PROPERTY, TTL_SECONDS);
    }
}
