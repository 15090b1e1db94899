package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.quorate.api.group.ViewReads;
import io.quorate.auth.CallAuthorizer;
import io.quorate.call.EtcdError;
import io.quorate.call.Observers;
import io.quorate.call.RejectionErrors;
import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.access.Right;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.table.LeaseRows;
import io.quorate.etcd.Etcd;
import io.quorate.transport.Payloads;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeaseResponse;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.TimeToLiveRequest;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The calls of etcd's Lease service, whose TTLs are in seconds. Runs on the event loop. */
final class EtcdLeases {

    private static final long TTL_SECONDS_MIN = 2;
    private static final long TTL_SECONDS_MAX =
            TimeUnit.NANOSECONDS.toSeconds(Limits.LEASE_TTL_NANOS_MAX);

    private EtcdLeases() {}

    /** Throws "lease not found" if the id is negative. Accepts 0, which means "no lease". */
    static void requirePossible(long lease) {
        if (lease < 0) throw EtcdError.LEASE_NOT_FOUND.exception();
    }

    static CompletableFuture<Etcd.LeaseGrantResponse> grant(
            EtcdCall call, Etcd.LeaseGrantRequest request) {
        if (request.getTTL() > TTL_SECONDS_MAX) throw EtcdError.TTL_TOO_LARGE.exception();
        if (request.getID() < 0 || request.getID() > Limits.LEASE_ID_MAX)
            throw Status.INVALID_ARGUMENT
                    .withDescription("a lease's id is 1 to 2^62 - 1")
                    .asRuntimeException();
        long ttl = Math.max(TTL_SECONDS_MIN, request.getTTL());
        var grant =
                GrantLeaseRequest.newBuilder()
                        .setLease(request.getID())
                        .setTtlMs(TimeUnit.SECONDS.toMillis(ttl))
                        .build();
        var response = Etcd.LeaseGrantResponse.newBuilder().setTTL(ttl);
        return call.ask(LeasesGrpc.getGrantMethod(), grant)
                .thenApply(granted -> {
                    response.setID(granted.getLease());
                    return response.setHeader(call.header(granted.getHeader())).build();
                });
    }

    /** Makes a lease call, and reports an invalid lease id as an unknown lease, as etcd does. */
    private static <Q extends Message, A> CompletableFuture<A> ask(
            EtcdCall call, MethodDescriptor<Q, A> method, Q request) {
        return EtcdErrors.fallBack(
                call.ask(method, request),
                ErrorReason.INVALID,
                () -> failedFuture(RejectionErrors.status(new Rejection.UnknownLease(0))));
    }

    static CompletableFuture<Etcd.HeaderResponse> revoke(
            EtcdCall call, Etcd.LeaseRevokeRequest request) {
        var revoke = RevokeLeaseRequest.newBuilder().setLease(request.getID()).build();
        return ask(call, LeasesGrpc.getRevokeMethod(), revoke)
                .thenCompose(revoked -> call.acknowledge(revoked.getHeader()));
    }

    static CompletableFuture<Etcd.LeaseKeepAliveResponse> keepAlive(
            EtcdCall call, Etcd.LeaseKeepAliveRequest request) {
        var response = Etcd.LeaseKeepAliveResponse.newBuilder().setID(request.getID());
        var keep = KeepLeaseRequest.newBuilder().setLease(request.getID()).build();
        var renewed =
                ask(call, LeasesGrpc.getKeepOnceMethod(), keep)
                        .thenApply(kept -> {
                            response.setTTL(seconds(kept.getTtlMs()));
                            return call.header(kept.getHeader());
                        });
        return EtcdErrors.recover(renewed, ErrorReason.LEASE_NOT_FOUND, call::header)
                .thenApply(header -> response.setHeader(header).build());
    }

    private static long seconds(long millis) {
        return TimeUnit.MILLISECONDS.toSeconds(millis);
    }

    static CompletableFuture<Etcd.LeaseTimeToLiveResponse> timeToLive(
            EtcdCall call, Etcd.LeaseTimeToLiveRequest request) {
        var query = TimeToLiveRequest.newBuilder().setLease(request.getID()).build();
        var found =
                ask(call, LeasesGrpc.getTimeToLiveMethod(), query)
                        .thenCompose(lease -> describe(call, request, lease));
        return EtcdErrors.fallBack(found, ErrorReason.LEASE_NOT_FOUND, () -> describeUnknown(call))
                .thenApply(response -> response.setID(request.getID()).build());
    }

    private static CompletableFuture<Etcd.LeaseTimeToLiveResponse.Builder> describe(
            EtcdCall call, Etcd.LeaseTimeToLiveRequest request, LeaseResponse lease) {
        var response =
                Etcd.LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(call.header(lease.getHeader()))
                        .setTTL(seconds(lease.getLeftMs()))
                        .setGrantedTTL(seconds(lease.getTtlMs()));
        return request.getKeys()
                ? keys(call, request.getID()).thenApply(response::addAllKeys)
                : completedFuture(response);
    }

    private static CompletableFuture<Etcd.LeaseTimeToLiveResponse.Builder> describeUnknown(
            EtcdCall call) {
        var response = Etcd.LeaseTimeToLiveResponse.newBuilder().setTTL(-1);
        return call.waits().caughtUp().thenApply(_ -> response.setHeader(call.header()));
    }

    /** Lists the keys attached to a lease. The caller needs read permission for every key. */
    private static CompletableFuture<List<ByteString>> keys(EtcdCall call, long lease) {
        var found = new CompletableFuture<Optional<List<Bytes>>>();
        EventLoop loop = call.node().loop();
        var failure =
                Observers.ofFailure(why -> loop.execute(() -> found.completeExceptionally(why)));
        ViewReads reads = call.node().group().reads;
        int keyspace = call.node().keyspace().id();
        reads.query(
                keyspace,
                (_, _) -> Access.ALLOWED,
                failure,
                view -> LeaseRows.keys(view, lease, keyspace, Limits.ENTRY_KEY_BYTES_MAX),
                (_, keys) -> loop.execute(() -> found.complete(keys)));
        return found.thenApply(all -> all.orElseThrow(EtcdError.TOO_LARGE::exception))
                .thenCompose(keys -> requireReadable(call, keys).thenApply(_ -> keys))
                .thenApply(keys -> keys.stream().map(Payloads::toWire).toList());
    }

    private static CompletableFuture<Void> requireReadable(EtcdCall call, List<Bytes> keys) {
        return call.client()
                .authenticate(call.node().dispatcher().access(), call.node().keyspace().group())
                .thenCompose(caller -> requireReadable(call, caller, keys));
    }

    /**
     * Fails unless the caller has read permission for all these keys.
     *
     * <p>This node's copy of the permissions can be stale, so a denial by that copy is not final.
     * The method then sends an ordinary get for the denied key, which checks against up-to-date
     * permissions. If the get is denied too, the audit log records the denial and this method
     * fails.
     */
    private static CompletableFuture<Void> requireReadable(
            EtcdCall call, CallAuthorizer caller, List<Bytes> keys) {
        boolean isKnown = caller.checkCredential() instanceof CallAuthorizer.Verdict.Allowed;
        int keyspace = call.node().keyspace().id();
        for (int i = 0; i < keys.size(); i++) {
            Bytes key = keys.get(i);
            Access access =
                    caller.permit()
                            .authorize(
                                    call.node().group().state,
                                    user -> user.covers(Right.READ, keyspace, key));
            if (isKnown && access == Access.ALLOWED) continue;
            List<Bytes> rest = keys.subList(i + 1, keys.size());
            var get = GetRequest.newBuilder().setKey(Payloads.toWire(key)).build();
            return call.ask(KvGrpc.getGetMethod(), get)
                    .thenCompose(_ -> requireReadable(call, caller, rest));
        }
        return completedFuture(null);
    }

    static CompletableFuture<Etcd.LeaseLeasesResponse> list(EtcdCall call) {
        var response = Etcd.LeaseLeasesResponse.newBuilder();
        var all = ListLeasesRequest.getDefaultInstance();
        return call.ask(LeasesGrpc.getListMethod(), all, call.node().group()::hasLostLeader)
                .thenApply(listed -> {
                    for (long id : listed.getLeasesList()) response.addLeasesBuilder().setID(id);
                    return response.setHeader(call.header(listed.getHeader())).build();
                });
    }
}
