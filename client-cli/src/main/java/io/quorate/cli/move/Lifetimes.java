package io.quorate.cli.move;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Asks a running store for the time to live of keys. A store keeps the past of its keys, but only the present
 * of its leases. Several threads ask at once.
 */
interface Lifetimes {

    /** What is left of a lease; absent if it has ended. */
    Optional<Life> ofLease(long lease);

    /** The key as it is now. */
    Optional<KeyValue> latest(Bytes key);

    /** Passes on the keys of a page with their times to live, or none if the store fails. */
    default void attach(List<KeyValue> page, Entry.Sink sink) throws IOException {
        List<KeyValue> leased = page.stream().filter(kv -> kv.lease() != 0).toList();
        var leases = AtOnce.call(leased.stream().map(KeyValue::lease).toList(), this::ofLease);
        var orphans = leased.stream().filter(kv -> leases.get(kv.lease()).isEmpty()).toList();
        var ofOrphans = AtOnce.call(orphans, this::afterLeaseEnded);
        for (KeyValue kv : page) {
            Life life =
                    kv.lease() == 0
                            ? Life.ENDLESS
                            : leases.get(kv.lease()).orElseGet(() -> ofOrphans.get(kv));
            sink.accept(new Entry(kv.key(), Optional.of(kv.value()), life));
        }
    }

    /**
     * A key outlives its lease if a client has put it again, so it gets the time that it has now.
     * If its next lease is gone too, the time stays unknown, and an import says so.
     */
    private Life afterLeaseEnded(KeyValue old) {
        Optional<KeyValue> now = latest(old.key());
        if (now.isEmpty() || now.get().lease() == old.lease()) return new Life.Left(0, "");
        long lease = now.get().lease();
        if (lease == 0) return Life.ENDLESS;
        return ofLease(lease).orElseGet(() -> new Life.Unknown(Long.toString(lease)));
    }
}
