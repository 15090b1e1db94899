package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.client.internal.route.RoutingMode;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.TimeToLiveRequest;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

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

    /** Grants a lease that lasts {@code ttl} unless it is renewed: 1 second to 285 years. */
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
        return granted(lease, ttl, CallKind.WRITE).await();
    }

    PreparedCall<LeaseResult> granted(long lease, Duration ttl, CallKind kind) {
        long ttlMs = TimeUnit.MILLISECONDS.convert(ttl);
        var request = GrantLeaseRequest.newBuilder().setLease(lease).setTtlMs(ttlMs).build();
        return call(kind, LeasesGrpc.getGrantMethod(), request, Wire::lease);
    }

    /**
     * Grants a lease that the client renews until the lease is closed.
     *
     * @param ttl how long the lease lasts once renewals stop, as after a crash: 1 second to 285
     *     years
     */
    public HeldLease hold(Duration ttl) {
        return new HeldLease(client, client.await(() -> LeaseKeepAlive.granted(client, ttl)));
    }

    /** Grants a lease that is renewed until closed. Cancelling the future releases the lease. */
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
        return kept(lease).await();
    }

    /** Renews a lease for its whole time to live. */
    public CompletableFuture<LeaseResult> keepAsync(long lease) {
        return kept(lease).userFuture();
    }

    private PreparedCall<LeaseResult> kept(long lease) {
        var request = KeepLeaseRequest.newBuilder().setLease(lease).build();
        return call(CallKind.WRITE_ONCE, LeasesGrpc.getKeepOnceMethod(), request, Wire::lease);
    }

    /** Reads how long a lease still lasts. */
    public LeaseResult timeToLive(long lease) {
        var request = TimeToLiveRequest.newBuilder().setLease(lease).build();
        var method = LeasesGrpc.getTimeToLiveMethod();
        return call(CallKind.WRITE_ONCE, method, request, Wire::lease).await();
    }

    /** Ends a lease now, and removes the attached keys. */
    public DeleteResult revoke(long lease) {
        var request = RevokeLeaseRequest.newBuilder().setLease(lease).build();
        return call(CallKind.WRITE, LeasesGrpc.getRevokeMethod(), request, Wire::revoked).await();
    }

    /** Lists the ids of the leases that have not ended, ascending. */
    public LeaseList list() {
        var method = LeasesGrpc.getListMethod();
        var context = RequestContext.newBuilder().setKnowsPartitions(true);
        var request = ListLeasesRequest.newBuilder().setContext(context).build();
        return call(CallKind.LINEARIZABLE_READ, method, request, Wire::leases).await();
    }

    /**
     * Prepares a lease request. Such a request carries no keyspace name for the server to route by,
     * so the client first looks up the keyspace's group.
     */
    private <Q extends MessageLite, R, T extends CallResult> PreparedCall<T> call(
            CallKind kind, MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        return client.calls.request(RoutingMode.KNOWN, kind, method, request, reader);
    }
}
