package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.quorate.call.EtcdError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Observers;
import io.quorate.call.RejectionErrors;
import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.table.LeaseRows;
import io.quorate.etcd.Etcd;
import io.quorate.transport.Payloads;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeaseResponse;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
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

    /** Throws "lease not found" if the id is out of range. 0 means no lease, and passes. */
    static void requirePossible(long lease) {
        if (isImpossible(lease)) throw EtcdError.LEASE_NOT_FOUND.exception();
    }

    private static boolean isImpossible(long lease) {
        return lease < 0 || lease > Limits.LEASE_ID_MAX;
    }

    static CompletableFuture<Etcd.LeaseGrantResponse> grant(
            EtcdCall call, Etcd.LeaseGrantRequest request) {
        if (request.getTTL() > TTL_SECONDS_MAX) throw EtcdError.TTL_TOO_LARGE.exception();
        if (isImpossible(request.getID()))
            throw Status.INVALID_ARGUMENT
                    .withDescription("a lease's id is 1 to 2^62 - 1")
                    .asRuntimeException();
        long ttl = Math.max(TTL_SECONDS_MIN, request.getTTL());
        var grant =
                GrantLeaseRequest.newBuilder()
                        .setLease(request.getID())
                        .setTtlMs(TimeUnit.SECONDS.toMillis(ttl))
                        .build();
        return call.ask(LeasesGrpc.getGrantMethod(), grant)
                .thenApply(
                        granted ->
                                Etcd.LeaseGrantResponse.newBuilder()
                                        .setHeader(header(call, granted))
                                        .setID(granted.getLease())
                                        .setTTL(ttl)
                                        .build());
    }

    private static Etcd.ResponseHeader header(EtcdCall call, LeaseResponse response) {
        return call.node().header(response.getHeader().getRevision());
    }

    /** Makes a lease call, and reports an invalid lease id as an unknown lease, as etcd does. */
    private static <Q extends Message, A> CompletableFuture<A> ask(
            EtcdCall call, MethodDescriptor<Q, A> method, Q request) {
        return call.ask(method, request)
                .exceptionallyCompose(
                        why ->
                                CompletableFuture.failedFuture(
                                        GrpcErrors.detailOf(why).getReason() == ErrorReason.INVALID
                                                ? RejectionErrors.status(
                                                        new Rejection.UnknownLease(0))
                                                : why));
    }

    static CompletableFuture<Etcd.HeaderResponse> revoke(
            EtcdCall call, Etcd.LeaseRevokeRequest request) {
        return ask(
                        call,
                        LeasesGrpc.getRevokeMethod(),
                        RevokeLeaseRequest.newBuilder().setLease(request.getID()).build())
                .thenCompose(revoked -> call.applied(revoked.getHeader()))
                .thenApply(EtcdApi::response);
    }

    static CompletableFuture<Etcd.LeaseKeepAliveResponse> keepAlive(
            EtcdCall call, Etcd.LeaseKeepAliveRequest request) {
        var response = Etcd.LeaseKeepAliveResponse.newBuilder().setID(request.getID());
        return EtcdErrors.recover(
                ask(
                                call,
                                LeasesGrpc.getKeepOnceMethod(),
                                KeepLeaseRequest.newBuilder().setLease(request.getID()).build())
                        .thenApply(
                                kept ->
                                        response.setHeader(header(call, kept))
                                                .setTTL(
                                                        TimeUnit.MILLISECONDS.toSeconds(
                                                                kept.getTtlMs()))
                                                .build()),
                ErrorReason.LEASE_NOT_FOUND,
                () -> response.setHeader(call.node().header()).build());
    }

    static CompletableFuture<Etcd.LeaseTimeToLiveResponse> timeToLive(
            EtcdCall call, Etcd.LeaseTimeToLiveRequest request) {
        var query = TimeToLiveRequest.newBuilder().setLease(request.getID()).build();
        var found =
                ask(call, LeasesGrpc.getTimeToLiveMethod(), query)
                        .thenCompose(lease -> describe(call, request, lease));
        return found.exceptionallyCompose(
                        why ->
                                GrpcErrors.detailOf(why).getReason() == ErrorReason.LEASE_NOT_FOUND
                                        ? describeUnknown(call)
                                        : CompletableFuture.failedFuture(why))
                .thenApply(response -> response.setID(request.getID()).build());
    }

    private static CompletableFuture<Etcd.LeaseTimeToLiveResponse.Builder> describe(
            EtcdCall call, Etcd.LeaseTimeToLiveRequest request, LeaseResponse lease) {
        var response =
                Etcd.LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(header(call, lease))
                        .setTTL(TimeUnit.MILLISECONDS.toSeconds(lease.getLeftMs()))
                        .setGrantedTTL(TimeUnit.MILLISECONDS.toSeconds(lease.getTtlMs()));
        return request.getKeys()
                ? keys(call, request.getID()).thenApply(response::addAllKeys)
                : completedFuture(response);
    }

    private static CompletableFuture<Etcd.LeaseTimeToLiveResponse.Builder> describeUnknown(
            EtcdCall call) {
        var response = Etcd.LeaseTimeToLiveResponse.newBuilder().setTTL(-1);
        return call.caughtUp().thenApply(_ -> response.setHeader(call.node().header()));
    }

    /** Lists a lease's keys. The user needs read access to the range from the first to the last. */
    private static CompletableFuture<List<ByteString>> keys(EtcdCall call, long lease) {
        var found = new CompletableFuture<Optional<List<Bytes>>>();
        EventLoop loop = call.node().loop();
        var failure =
                Observers.ofFailure(why -> loop.execute(() -> found.completeExceptionally(why)));
        call.node()
                .first()
                .reads()
                .query(
                        Keyspaces.DEFAULT,
                        (_, _) -> Access.ALLOWED,
                        failure,
                        view ->
                                LeaseRows.keys(
                                        view, lease, Keyspaces.DEFAULT, Limits.ENTRY_KEY_BYTES_MAX),
                        (_, keys) -> loop.execute(() -> found.complete(keys)));
        return found.thenCompose(
                all -> {
                    List<ByteString> keys =
                            all.orElseThrow(EtcdError.TOO_LARGE::exception).stream()
                                    .map(Payloads::toWire)
                                    .toList();
                    if (keys.isEmpty()) return completedFuture(keys);
                    var span =
                            RangeRequest.newBuilder()
                                    .setStart(keys.getFirst())
                                    .setEnd(keys.getLast().concat(EtcdKeys.ZERO))
                                    .setContent(RangeContent.RANGE_CONTENT_COUNT)
                                    .setLimit(1);
                    return call.ask(KvGrpc.getRangeMethod(), span.build()).thenApply(_ -> keys);
                });
    }

    static CompletableFuture<Etcd.LeaseLeasesResponse> list(EtcdCall call) {
        return call.ask(LeasesGrpc.getListMethod(), ListLeasesRequest.getDefaultInstance())
                .thenApply(
                        listed -> {
                            var response =
                                    Etcd.LeaseLeasesResponse.newBuilder()
                                            .setHeader(
                                                    call.node()
                                                            .header(
                                                                    listed.getHeader()
                                                                            .getRevision()));
                            listed.getLeasesList()
                                    .forEach(lease -> response.addLeasesBuilder().setID(lease));
                            return response.build();
                        });
    }
}
