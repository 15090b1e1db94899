package io.quorate.cli.move;

import io.quorate.cli.move.source.KeyTtl;
import io.quorate.cli.move.source.TtlLookup;
import io.quorate.client.Auth;
import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Limits;
import io.quorate.client.core.Reason;

import java.util.Optional;

/** Asks a Quorate cluster for the time to live of keys, with linearizable reads. */
final class ClusterTtlLookup implements TtlLookup {

    private final KvClient client;
    private final String namePrefix;
    private Optional<Boolean> seesAllLeases = Optional.empty();

    /**
     * Creates the lookup.
     *
     * @param namePrefix the prefix of lease names in the export. A lease's name is this prefix plus
     *     the lease's id. An import uses these names to find the keys that share a lease
     */
    ClusterTtlLookup(KvClient client, String namePrefix) {
        this.namePrefix = namePrefix;
        this.client = client;
    }

    @Override
    public Optional<KeyTtl> ofLease(long lease) {
        try {
            long millis = Math.max(1, client.leases().timeToLive(lease).left().toMillis());
            String shared = lease < Limits.OWN_LEASE_MIN ? namePrefix + lease : "";
            return Optional.of(new KeyTtl.Left(millis, shared));
        } catch (KvException why) {
            // A user without the permission "lease" cannot see any lease.
            if (why.reason() == Reason.LEASE_NOT_FOUND || why.reason() == Reason.PERMISSION_DENIED)
                return Optional.empty();
            throw why;
        }
    }

    /**
     * The TTL of a lease that the cluster did not find. If kvctl's user is allowed to see all
     * leases, the lease must have expired, so the TTL is zero. Otherwise the lease might exist and
     * belong to another user, so the TTL is unknown.
     */
    @Override
    public KeyTtl ofHiddenLease(long lease) {
        return seesAllLeases() ? new KeyTtl.Left(0, "") : new KeyTtl.Unknown(namePrefix + lease);
    }

    private synchronized boolean seesAllLeases() {
        if (seesAllLeases.isEmpty()) seesAllLeases = Optional.of(isRootOrWithoutUsers());
        return seesAllLeases.get();
    }

    private boolean isRootOrWithoutUsers() {
        try {
            Auth.Status status = client.auth().status();
            return !status.enabled() || status.roles().contains("root");
        } catch (KvException why) {
            if (why.reason() == Reason.UNSUPPORTED) return true;
            throw why;
        }
    }

    @Override
    public Optional<KeyValue> latest(Bytes key) {
        return client.get(key).kv();
    }
}
