package io.quorate.cli.move.source;

import io.quorate.cli.base.ConcurrentCalls;
import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Asks a running store for the time to live of keys. Keys can be read at a past revision, but
 * leases only as they are now. Is called by several threads at once.
 */
public interface TtlLookup {

    /** What is left of a lease; absent if it has ended. */
    Optional<KeyTtl> ofLease(long lease);

    /** The key as it is now. */
    Optional<KeyValue> latest(Bytes key);

    /**
     * The time to live of a key that is still attached to a lease, although the store says that the
     * lease is not found.
     */
    default KeyTtl ofHiddenLease(long lease) {
        return new KeyTtl.Left(0, "");
    }

    /** Passes on the keys of a page with their times to live, or none if the store fails. */
    default void attach(List<KeyValue> page, Entry.Sink sink) throws IOException {
        List<KeyValue> leased = page.stream().filter(kv -> kv.lease() != 0).toList();
        var leases =
                ConcurrentCalls.call(leased.stream().map(KeyValue::lease).toList(), this::ofLease);
        var orphans = leased.stream().filter(kv -> leases.get(kv.lease()).isEmpty()).toList();
        var ofOrphans = ConcurrentCalls.call(orphans, this::afterLeaseEnded);
        for (KeyValue kv : page) {
            KeyTtl keyTtl =
                    kv.lease() == 0
                            ? KeyTtl.ENDLESS
                            : leases.get(kv.lease()).orElseGet(() -> ofOrphans.get(kv));
            sink.accept(new Entry(kv.key(), Optional.of(kv.value()), keyTtl));
        }
    }

    /**
     * The TTL of a key whose lease has ended. If a client has put the key again, that is its
     * current TTL. If its new lease is gone too, the TTL is unknown, and an import says so.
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
