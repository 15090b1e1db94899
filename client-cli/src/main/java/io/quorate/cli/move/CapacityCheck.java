package io.quorate.cli.move;

import io.quorate.cli.move.source.Entry;
import io.quorate.cli.move.source.KeyTtl;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.Keyspace;
import io.quorate.client.Kv;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks, during the dry run of an import, whether all keys fit the keyspace's limits. The check is
 * costly: it keeps every key's size in memory, to avoid counting an overwritten key twice. So it
 * runs only if a cheap overestimate ({@link #isNeeded}) exceeds a limit.
 */
final class CapacityCheck {

    /** The most leases that a consensus group allows. Each key with its own TTL uses one. */
    static final int LEASES_MAX = 100_000;

    private final ImportPolicy policy;
    private final Keyspace keyspace;
    private final Map<Bytes, Integer> sizes = new HashMap<>();
    private final Set<Bytes> ownLeases = new HashSet<>();
    private final Set<String> sharedLeases = new HashSet<>();
    private long bytes;

    /** Reads the sizes of the existing keys, if the keyspace limits its keys or bytes. */
    CapacityCheck(ImportPolicy policy, Kv store) {
        this.policy = policy;
        this.keyspace = policy.keyspace();
        if (keyspace.keysMax() == 0 && keyspace.bytesMax() == 0) return;
        try (RangePages pages = store.pages(RangeQuery.prefix(Bytes.EMPTY))) {
            while (pages.hasNext()) {
                for (KeyValue kv : pages.next().kvs()) {
                    put(kv.key(), kv.key().size() + kv.value().size());
                }
            }
        }
    }

    /**
     * Whether the import needs a key-by-key capacity check. It does if the keyspace would exceed a
     * limit when every imported key is counted as new.
     */
    static boolean isNeeded(Keyspace keyspace, ImportStats stats, long expiringKeys) {
        return exceeds(keyspace.keys() + stats.count(KeyOutcome.STORED), keyspace.keysMax())
                || exceeds(keyspace.bytes() + stats.bytes(), keyspace.bytesMax())
                || (expiringKeys > LEASES_MAX && keyspace.ring().isEmpty());
    }

    /** Counts a key if the import would store it, and throws if that would exceed a limit. */
    void add(Entry entry) {
        if (policy.of(entry) != KeyOutcome.STORED) return;
        int keysBefore = sizes.size();
        long bytesBefore = bytes;
        put(entry.key(), entry.bytes());
        if (sizes.size() > keysBefore && exceeds(sizes.size(), keyspace.keysMax())) {
            throw full("--max-keys " + keyspace.keysMax());
        }
        if (bytes > bytesBefore && exceeds(bytes, keyspace.bytesMax())) {
            throw full("--max-bytes " + keyspace.bytesMax());
        }
        if (keyspace.ring().isPresent()) return;
        ownLeases.remove(entry.key());
        if (!entry.ttl().lease().isEmpty()) sharedLeases.add(entry.ttl().lease());
        else if (!(entry.ttl() instanceof KeyTtl.Endless)) ownLeases.add(entry.key());
        if (ownLeases.size() + sharedLeases.size() > LEASES_MAX) {
            String limit = "the import would stop: a group holds " + LEASES_MAX + " leases";
            throw new MoveException(
                    Why.TOO_MANY_LEASES,
                    limit + ", and each key with its own time to live takes one");
        }
    }

    private void put(Bytes key, int size) {
        bytes += size - sizes.getOrDefault(key, 0);
        sizes.put(key, size);
    }

    private static boolean exceeds(long amount, long limit) {
        return limit > 0 && amount > limit;
    }

    private static MoveException full(String limit) {
        String why = "the import would stop at the keyspace's limit " + limit;
        return new MoveException(Why.KEYSPACE_FULL, why + ", which 'kvctl keyspace alter' raises");
    }
}
