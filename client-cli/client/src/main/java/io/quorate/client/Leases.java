package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.TimeToLiveRequest;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Manages the leases in the group of the client's keyspace. When a lease ends, the cluster removes
 * all attached keys at one revision. Each method throws a {@link KvException} if the operation
 * failed or its outcome is unknown.
 */
public final class Leases {

    private final KvClient client;

    Leases(KvClient client) {
        this.client = client;
    }

    /**
     * Grants a lease.
     *
     * @param ttl how long it lasts unless it is renewed: 1 second to 285 years
     */
    public LeaseResult grant(Duration ttl) {
        return grant(0, ttl);
    }

    /**
     * Grants a lease with a given id.
     *
     * @param lease its id; 0: the cluster picks an id that was never used
     * @param ttl how long it lasts unless it is renewed: 1 second to 285 years
     */
    public LeaseResult grant(long lease, Duration ttl) {
        long ttlMs = TimeUnit.MILLISECONDS.convert(ttl);
        var request = GrantLeaseRequest.newBuilder().setLease(lease).setTtlMs(ttlMs).build();
        var method = LeasesGrpc.getGrantMethod();
        return client.await(
                () ->
                        client.request(
                                RoutingMode.KNOWN, CallKind.WRITE, method, request, Wire::lease));
    }

    /**
     * Grants a lease that the client renews until it is closed.
     *
     * @param ttl how long it outlives a process that is gone: 1 second to 285 years
     */
    public HeldLease hold(Duration ttl) {
        return new HeldLease(client, client.await(() -> LeaseKeepAlive.granted(client, ttl)));
    }

    /**
     * Grants a lease that the client renews until it is closed. Cancelling the future releases the
     * lease.
     */
    public CompletableFuture<HeldLease> holdAsync(Duration ttl) {
        CompletableFuture<HeldLease> held =
                CallFutures.converted(
                        LeaseKeepAlive.granted(client, ttl),
                        kept -> new HeldLease(client, kept),
                        Leases::releaseUnused);
        return client.userFuture(held, Leases::releaseUnused);
    }

    private static void releaseUnused(HeldLease lease) {
        var unused = lease.release();
    }

    /** Renews a lease for its whole time to live. */
    public LeaseResult keep(long lease) {
        return client.await(() -> kept(lease));
    }

    /** Renews a lease for its whole time to live. */
    public CompletableFuture<LeaseResult> keepAsync(long lease) {
        return client.userFuture(kept(lease));
    }

    private CompletableFuture<LeaseResult> kept(long lease) {
        var method = LeasesGrpc.getKeepOnceMethod();
        var request = KeepLeaseRequest.newBuilder().setLease(lease).build();
        return client.request(RoutingMode.KNOWN, CallKind.WRITE_ONCE, method, request, Wire::lease);
    }

    /** Reads how long a lease still lasts. */
    public LeaseResult timeToLive(long lease) {
        var request = TimeToLiveRequest.newBuilder().setLease(lease).build();
        var method = LeasesGrpc.getTimeToLiveMethod();
        return client.await(
                () ->
                        client.request(
                                RoutingMode.KNOWN,
                                CallKind.WRITE_ONCE,
                                method,
                                request,
                                Wire::lease));
    }

    /** Ends a lease now, and removes the attached keys. */
    public DeleteResult revoke(long lease) {
        var request = RevokeLeaseRequest.newBuilder().setLease(lease).build();
        var method = LeasesGrpc.getRevokeMethod();
        return client.await(
                () ->
                        client.request(
                                RoutingMode.KNOWN, CallKind.WRITE, method, request, Wire::revoked));
    }

    /** The leases that have not ended, ascending. */
    public LeaseList list() {
        var method = LeasesGrpc.getListMethod();
        var request = ListLeasesRequest.getDefaultInstance();
        return client.await(
                () ->
                        client.request(
                                RoutingMode.KNOWN,
                                CallKind.LINEARIZABLE_READ,
                                method,
                                request,
                                Wire::leases));
    }
}
