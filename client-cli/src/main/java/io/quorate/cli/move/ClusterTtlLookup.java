package io.quorate.cli.move;

import io.quorate.cli.move.source.KeyTtl;
import io.quorate.cli.move.source.TtlLookup;
import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Limits;
import io.quorate.client.core.Reason;

import java.util.Optional;

/**
 * Asks a Quorate cluster for the time to live of keys, through a client that reads linearizably.
 */
record ClusterTtlLookup(KvClient client) implements TtlLookup {

    @Override
    public Optional<KeyTtl> ofLease(long lease) {
        try {
            long millis = Math.max(1, client.leases().timeToLive(lease).left().toMillis());
            return Optional.of(
                    new KeyTtl.Left(
                            millis, lease < Limits.OWN_LEASE_MIN ? Long.toString(lease) : ""));
        } catch (KvException why) {
            if (why.reason() == Reason.LEASE_NOT_FOUND) return Optional.empty();
            throw why;
        }
    }

    /** The lease is another user's, which does not exist for this one. */
    @Override
    public KeyTtl ofHiddenLease(long lease) {
        return new KeyTtl.Unknown(Long.toString(lease));
    }

    @Override
    public Optional<KeyValue> latest(Bytes key) {
        return client.get(key).kv();
    }
}
