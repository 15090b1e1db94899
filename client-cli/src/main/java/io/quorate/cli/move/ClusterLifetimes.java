package io.quorate.cli.move;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Limits;
import io.quorate.client.core.Reason;

import java.util.Optional;

/** Asks a Quorate cluster for the time to live of keys, through a client that reads linearizably. */
record ClusterLifetimes(KvClient client) implements Lifetimes {

    @Override
    public Optional<Life> ofLease(long lease) {
        try {
            long millis = Math.max(1, client.leases().timeToLive(lease).left().toMillis());
            return Optional.of(
                    new Life.Left(
                            millis, lease < Limits.OWN_LEASE_MIN ? Long.toString(lease) : ""));
        } catch (KvException why) {
            if (why.reason() == Reason.LEASE_NOT_FOUND) return Optional.empty();
            throw why;
        }
    }

    @Override
    public Optional<KeyValue> latest(Bytes key) {
        return client.get(key).kv();
    }
}
