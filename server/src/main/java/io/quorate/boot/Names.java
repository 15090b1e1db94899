package io.quorate.boot;

import java.security.Security;

/** Limits how long this process caches DNS lookups, both successful and failed ones. */
final class Names {

    /** The JVM reads this as a security property, and gRPC as a system property. */
    static final String KNOWN_SECONDS = "networkaddress.cache.ttl";

    private static final String UNKNOWN_SECONDS = "networkaddress.cache.negative.ttl";

    /**
     * Much shorter than the wait for a restarting member, and long enough to avoid too many
     * look-ups.
     */
    private static final String SECONDS = "1";

    private Names() {}

    /**
     * Sets the limits, before any name is looked up. A restarted container may have another
     * address, and while it is down its name has none. By default a JVM remembers an address for 30
     * seconds and a missing one for 10, and for so long two of three members would not find each
     * other.
     */
    static void forgetSoon() {
        Security.setProperty(KNOWN_SECONDS, SECONDS);
        Security.setProperty(UNKNOWN_SECONDS, SECONDS);
        System.setProperty(KNOWN_SECONDS, SECONDS);
    }
}
