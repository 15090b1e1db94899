package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.api.LocalCall;
import io.quorate.call.EtcdError;
import io.quorate.core.command.Limits;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.EtcdElection;
import io.quorate.etcd.EtcdLock;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.CampaignResponse;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Fence;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LeaderResponse;
import io.quorate.v1.LeaseResponse;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.ResignRequest;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.UnlockRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The calls of etcd's Lock and Election services. Quorate's lock queues use the same keys as
 * etcd's. Runs on the event loop.
 */
final class EtcdLocks {

    /**
     * The TTL of the lease that is created for a lock or campaign request that names no lease. It
     * is the same as in etcd.
     */
    private static final long OWN_LEASE_MILLIS = 60_000;

    /** How long one attempt waits for the lock. Short, so a waiter soon notices a frozen leader. */
    private static final long WAIT_MILLIS = 3_000;

    private static final Status NO_LEASE =
            Status.UNKNOWN.withDescription(EtcdError.LEASE_NOT_FOUND.status().getDescription());
    private static final Status PLACE_LOST =
            Status.UNKNOWN.withDescription("mutex: session is expired");
    private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
    private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");

    /** The caller's entry in the queue of a lock or an election. The first entry holds the lock. */
    private record Place(ResponseHeader header, Fence fence, long lease, boolean isFirst) {

        static Place of(LockResponse lock, long lease) {
            return new Place(lock.getHeader(), lock.getFence(), lease, lock.getHeld());
        }

        static Place of(CampaignResponse won, long lease) {
            return new Place(won.getHeader(), won.getFence(), lease, won.getElected());
        }
    }

    /**
     * One request for a lock. It joins the lock's queue if {@code createRevision} is 0. Otherwise
     * it waits with the queue entry that was created at that revision.
     */
    private interface Attempt {
        CompletableFuture<Place> make(
                EtcdCall caller, long lease, long createRevision, long waitMillis);
    }

    private EtcdLocks() {}

    static CompletableFuture<EtcdLock.LockResponse> lock(
            EtcdCall call, EtcdLock.LockRequest request) {
        var lock = LockRequest.newBuilder().setName(request.getName());
        Attempt attempt =
                (caller, lease, created, millis) -> {
                    lock.setLease(lease).setCreateRevision(created).setWaitMs(millis);
                    return caller.ask(LocksGrpc.getLockMethod(), lock.build())
                            .thenApply(response -> Place.of(response, lease));
                };
        return acquire(call, request.getLease(), attempt)
                .thenApply(place ->
                        EtcdLock.LockResponse.newBuilder()
                                .setHeader(call.header(place.header()))
                                .setKey(place.fence().getKey())
                                .build());
    }

    static CompletableFuture<EtcdElection.CampaignResponse> campaign(
            EtcdCall call, EtcdElection.CampaignRequest request) {
        var campaign =
                CampaignRequest.newBuilder()
                        .setName(request.getName())
                        .setValue(request.getValue());
        Attempt attempt =
                (caller, lease, created, millis) -> {
                    campaign.setLease(lease).setCreateRevision(created).setWaitMs(millis);
                    return caller.ask(ElectionsGrpc.getCampaignMethod(), campaign.build())
                            .thenApply(response -> Place.of(response, lease));
                };
        return acquire(call, request.getLease(), attempt)
                .thenApply(place -> elected(call, request.getName(), place));
    }

    private static EtcdElection.CampaignResponse elected(
            EtcdCall call, ByteString name, Place place) {
        var response = EtcdElection.CampaignResponse.newBuilder();
        response.getLeaderBuilder()
                .setName(name)
                .setKey(place.fence().getKey())
                .setRev(place.fence().getCreateRevision())
                .setLease(place.lease());
        return response.setHeader(call.header(place.header())).build();
    }

    /**
     * Acquires a lock. The first attempt only joins the queue, without waiting, and is not canceled
     * if the caller leaves. So this member always learns which queue entry it created, and can
     * remove it.
     */
    private static CompletableFuture<Place> acquire(
            EtcdCall call, long requested, Attempt attempt) {
        EtcdLeases.requirePossible(requested);
        var grant = GrantLeaseRequest.newBuilder().setTtlMs(OWN_LEASE_MILLIS).build();
        CompletableFuture<Long> lease =
                requested != 0
                        ? completedFuture(requested)
                        : call.ask(LeasesGrpc.getGrantMethod(), grant)
                                .thenApply(LeaseResponse::getLease);
        var first = new CompletableFuture<Place>();
        var queued = lease.thenCompose(id -> attempt.make(call.detached(), id, 0, 1));
        await(call, queued, Optional.empty(), attempt, first);
        return EtcdErrors.replace(
                EtcdErrors.replace(first, ErrorReason.LEASE_NOT_FOUND, NO_LEASE),
                ErrorReason.FENCE_STALE,
                PLACE_LOST);
    }

    /** Waits for the lock. As in etcd, a disconnect or an error takes the caller off the queue. */
    private static void await(
            EtcdCall call,
            CompletableFuture<Place> result,
            Optional<Fence> taken,
            Attempt attempt,
            CompletableFuture<Place> first) {
        var _ =
                result.whenComplete((place, why) -> {
                    if (why != null) {
                        taken.ifPresent(fence -> leave(call.detached(), fence));
                        first.completeExceptionally(why);
                    } else if (call.hasEnded()) {
                        leave(call.detached(), place.fence());
                        first.completeExceptionally(Status.CANCELLED.asRuntimeException());
                    } else if (place.isFirst()) {
                        announce(call, place, first);
                    } else {
                        long created = place.fence().getCreateRevision();
                        var next = attempt.make(call, place.lease(), created, WAIT_MILLIS);
                        await(call, next, Optional.of(place.fence()), attempt, first);
                    }
                });
    }

    /**
     * Tells the caller that it holds the lock, once this member has applied the write that granted
     * the lock. Reports success even if the wait for that write fails, because an error would leave
     * the caller holding the lock without knowing it.
     */
    private static void announce(EtcdCall call, Place place, CompletableFuture<Place> first) {
        call.onEnd(() -> {
            if (first.completeExceptionally(Status.CANCELLED.asRuntimeException()))
                leave(call.detached(), place.fence());
        });
        var _ = call.waits().applied(place.header()).whenComplete((_, _) -> first.complete(place));
    }

    private static void leave(EtcdCall call, Fence place) {
        var unlock = UnlockRequest.newBuilder().setFence(place).build();
        var _ = call.ask(LocksGrpc.getUnlockMethod(), unlock);
    }

    /** Deletes the lock's key unconditionally, because etcd's request has no fencing token. */
    static CompletableFuture<Etcd.HeaderResponse> unlock(
            EtcdCall call, EtcdLock.UnlockRequest request) {
        var delete =
                DeleteRequest.newBuilder().setKey(EtcdKeys.one(request.getKey()).start()).build();
        return call.ask(KvGrpc.getDeleteMethod(), delete)
                .thenCompose(done -> call.acknowledge(done.getHeader()));
    }

    private static Fence fence(EtcdElection.LeaderKey leader) {
        if (leader.getKey().isEmpty())
            throw Status.UNKNOWN
                    .withDescription("\"leader\" field must be provided")
                    .asRuntimeException();
        return Fence.newBuilder()
                .setKey(leader.getKey())
                .setCreateRevision(leader.getRev())
                .build();
    }

    static CompletableFuture<Etcd.HeaderResponse> proclaim(
            EtcdCall call, EtcdElection.ProclaimRequest request) {
        var proclaim =
                ProclaimRequest.newBuilder()
                        .setFence(fence(request.getLeader()))
                        .setValue(request.getValue())
                        .build();
        var done = call.ask(ElectionsGrpc.getProclaimMethod(), proclaim);
        // Quorate returns INVALID for an oversized value or a bad leader key. If the value is
        // within the size limit, the key must be bad, so report etcd's "not leader".
        if (request.getValue().size() <= Limits.VALUE_BYTES_MAX)
            done = EtcdErrors.replace(done, ErrorReason.INVALID, NOT_LEADER);
        return EtcdErrors.replace(done, ErrorReason.FENCE_STALE, NOT_LEADER)
                .thenCompose(response -> call.acknowledge(response.getHeader()));
    }

    static CompletableFuture<Etcd.HeaderResponse> resign(
            EtcdCall call, EtcdElection.ResignRequest request) {
        var resign = ResignRequest.newBuilder().setFence(fence(request.getLeader())).build();
        return call.ask(ElectionsGrpc.getResignMethod(), resign)
                .thenCompose(done -> call.acknowledge(done.getHeader()));
    }

    static CompletableFuture<EtcdElection.LeaderResponse> leader(
            EtcdCall call, EtcdElection.LeaderRequest request) {
        var query = LeaderRequest.newBuilder().setName(request.getName()).build();
        return call.ask(ElectionsGrpc.getLeaderMethod(), query)
                .thenApply(found -> toEtcd(call, found).orElseThrow(NO_LEADER::asRuntimeException));
    }

    private static Optional<EtcdElection.LeaderResponse> toEtcd(
            EtcdCall call, LeaderResponse found) {
        if (!found.hasLeader()) return Optional.empty();
        return Optional.of(
                EtcdElection.LeaderResponse.newBuilder()
                        .setHeader(call.header(found.getHeader()))
                        .setKv(EtcdKeys.toEtcd(found.getLeader()))
                        .build());
    }

    /** Streams the leaders of an election. As in etcd, sends nothing while there is none. */
    static void observe(
            EtcdCall call,
            EtcdElection.LeaderRequest request,
            ServerCallStreamObserver<EtcdElection.LeaderResponse> responses) {
        var relay =
                new LocalCall.Caller<LeaderResponse>() {
                    @Override
                    public void received(LeaderResponse found) {
                        toEtcd(call, found).ifPresent(responses::onNext);
                    }

                    @Override
                    public void ended(Optional<StatusRuntimeException> failure) {
                        call.fail(responses, failure.orElseGet(EtcdError.NO_LEADER::exception));
                    }

                    @Override
                    public boolean isReady() {
                        return responses.isReady();
                    }
                };
        var observer =
                call.newInnerCall(
                        ElectionsGrpc.getObserveMethod(), UnaryOperator.identity(), relay);
        responses.setOnReadyHandler(observer::ready);
        var leader = LeaderRequest.newBuilder().setName(request.getName()).build();
        call.start(observer, EtcdMethods.spec(ElectionsGrpc.getObserveMethod()), leader);
    }
}
