package io.quorate.cli.move;

import io.quorate.cli.base.ConcurrentCalls;
import io.quorate.client.Leases;
import io.quorate.client.OutcomeUnknownException;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Recreates leases during an import. Keys that shared a lease in the source store get one shared
 * lease in the target cluster, so that they still expire together.
 */
final class SharedLeases {

    /**
     * The most source leases to remember. This equals a cluster's limit on leases. If a forgotten
     * source lease appears again, the import grants a second lease for it in the target cluster.
     */
    private static final int KNOWN_MAX = 100_000;

    /**
     * The most attempts to grant a lease. A retry is safe: at worst it creates a second lease,
     * which expires unused.
     */
    private static final int ATTEMPTS_MAX = 3;

    private static final long ENDED = -1;

    private final Leases leases;

    /** Maps the source's lease names to the lease ids granted here, least recently used first. */
    private final LinkedHashMap<String, Long> known = new LinkedHashMap<>(16, 0.75f, true);

    SharedLeases(Leases leases) {
        this.leases = leases;
    }

    /**
     * Grants a lease in the target cluster for each source lease that has no counterpart there yet.
     * {@code ttls} maps the name of each source lease to the TTL to grant.
     */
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
