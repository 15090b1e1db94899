package io.quorate.cli.move.source;

import io.quorate.cli.base.ConcurrentCalls;
import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Asks a running store for the remaining time to live (TTL) of keys that are being copied. The keys
 * are read at a past revision, but leases can be read only as they are now. So a key's lease may
 * already have ended. Implementations must be thread-safe.
 */
public interface TtlLookup {

    /** The remaining time to live of a lease; empty if the store does not find the lease. */
    Optional<KeyTtl> ofLease(long lease);

    /** Reads the latest version of a key; empty if the key no longer exists. */
    Optional<KeyValue> latest(Bytes key);

    /**
     * The time to live for a key that still exists, but whose lease the source store does not find.
     * Either the lease has expired, or this user is not allowed to see the lease. By default, the
     * key counts as expired.
     */
    default KeyTtl ofHiddenLease(long lease) {
        return new KeyTtl.Left(0, "");
    }

    /** Turns a page of keys into entries for an import, each with its remaining time to live. */
    default List<Entry> withTtls(List<KeyValue> page) {
        List<KeyValue> leased = page.stream().filter(kv -> kv.lease() != 0).toList();
        var leases =
                ConcurrentCalls.call(leased.stream().map(KeyValue::lease).toList(), this::ofLease);
        var orphans = leased.stream().filter(kv -> leases.get(kv.lease()).isEmpty()).toList();
        var ofOrphans = ConcurrentCalls.call(orphans, this::afterLeaseEnded);
        List<Entry> entries = new ArrayList<>();
        for (KeyValue kv : page) {
            KeyTtl keyTtl =
                    kv.lease() == 0
                            ? KeyTtl.ENDLESS
                            : leases.get(kv.lease()).orElseGet(() -> ofOrphans.get(kv));
            entries.add(new Entry(kv.key(), Optional.of(kv.value()), keyTtl));
        }
        return entries;
    }

    /**
     * Finds a key's TTL after the source store has reported the key's lease as not found. The lease
     * might have ended since the key was read, so this method reads the key again. A key that is
     * gone counts as expired. A key that now has a different lease gets the new lease's TTL. If the
     * new lease is not found either, the TTL is unknown.
     */
    private KeyTtl afterLeaseEnded(KeyValue old) {
        Optional<KeyValue> now = latest(old.key());
        if (now.isEmpty()) return new KeyTtl.Left(0, "");
        long lease = now.get().lease();
        if (lease == old.lease()) return ofHiddenLease(lease);
        if (lease == 0) return KeyTtl.ENDLESS;
        return ofLease(lease).orElseGet(() -> new KeyTtl.Unknown(Long.toString(lease)));
    }
}
