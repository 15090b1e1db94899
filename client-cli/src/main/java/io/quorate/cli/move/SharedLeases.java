package io.quorate.cli.move;

import io.quorate.cli.base.ConcurrentCalls;
import io.quorate.client.Leases;
import io.quorate.client.OutcomeUnknownException;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Grants one lease for each lease of the import's source, so that keys still expire together. */
final class SharedLeases {

    /**
     * The most leases to remember, which is as many as a cluster may have. If a forgotten lease
     * appears again in the source, a new one is granted for it.
     */
    private static final int KNOWN_MAX = 100_000;

    /** Attempts for each grant. A retry is safe: a duplicate lease has no keys, and expires. */
    private static final int ATTEMPTS_MAX = 3;

    private static final long ENDED = -1;

    private final Leases leases;

    /** The granted lease ids by the source's lease name, least recently used first. */
    private final LinkedHashMap<String, Long> known = new LinkedHashMap<>(16, 0.75f, true);

    SharedLeases(Leases leases) {
        this.leases = leases;
    }

    /** Grants a lease with the given TTL for each named lease of the source that has none yet. */
    void grant(Map<String, Duration> ttls) {
        var missing = ttls.keySet().stream().filter(name -> known.get(name) == null).toList();
        known.putAll(ConcurrentCalls.call(missing, name -> grant(ttls.get(name))));
        while (known.size() > KNOWN_MAX) known.pollFirstEntry();
    }

    private long grant(Duration ttl) {
        for (int attempt = 1; ; attempt++) {
            try {
                return leases.grant(ttl).lease();
            } catch (OutcomeUnknownException unknown) {
                if (attempt == ATTEMPTS_MAX) throw unknown;
            }
        }
    }

    long id(String name) {
        return known.get(name);
    }

    void ended(String name) {
        known.put(name, ENDED);
    }

    boolean hasEnded(String name) {
        return known.getOrDefault(name, 0L) == ENDED;
    }
}
