package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.api.LocalCall;
import io.quorate.api.etcd.EtcdLockWaiter.Attempt;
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

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Serves etcd's Lock and Election services with Quorate's locks. Both systems store a lock's queue
 * of waiters under the same keys. Runs on the event loop.
 */
final class EtcdLocks {

    /**
     * The TTL of the lease that is created for a lock or campaign request that names no lease. It
     * is the same as in etcd.
     */
    private static final long OWN_LEASE_MILLIS = 60_000;

    private static final Status NO_LEASE =
            Status.UNKNOWN.withDescription(EtcdError.LEASE_NOT_FOUND.status().getDescription());
    private static final Status PLACE_LOST =
            Status.UNKNOWN.withDescription("mutex: session is expired");
    private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
    private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");

    /** The calls that wait for a lock, or are leaving its queue. */
    private final Set<EtcdLockWaiter> waiters = new LinkedHashSet<>();

    private boolean isStopping;

    CompletableFuture<EtcdLock.LockResponse> lock(EtcdCall call, EtcdLock.LockRequest request) {
        return leaseOf(call, request.getLease())
                .thenCompose(lease -> acquire(call, locking(request.getName(), lease)))
                .thenApply(place ->
                        EtcdLock.LockResponse.newBuilder()
                                .setHeader(call.header(place.getHeader()))
                                .setKey(place.getFence().getKey())
                                .build());
    }

    private static Attempt locking(ByteString name, long lease) {
        var lock = LockRequest.newBuilder().setName(name).setLease(lease).setTakesOver(true);
        return (caller, created, millis) ->
                caller.ask(
                        LocksGrpc.getLockMethod(),
                        lock.setCreateRevision(created).setWaitMs(millis).build());
    }

    CompletableFuture<EtcdElection.CampaignResponse> campaign(
            EtcdCall call, EtcdElection.CampaignRequest request) {
        return leaseOf(call, request.getLease())
                .thenCompose(lease ->
                        acquire(call, campaigning(request, lease))
                                .thenApply(
                                        place -> elected(call, request.getName(), lease, place)));
    }

    private static Attempt campaigning(EtcdElection.CampaignRequest request, long lease) {
        var campaign =
                CampaignRequest.newBuilder()
                        .setName(request.getName())
                        .setValue(request.getValue())
                        .setLease(lease)
                        .setTakesOver(true);
        return (caller, created, millis) ->
                caller.ask(
                                ElectionsGrpc.getCampaignMethod(),
                                campaign.setCreateRevision(created).setWaitMs(millis).build())
                        .thenApply(EtcdLocks::asLock);
    }

    private static LockResponse asLock(CampaignResponse place) {
        return LockResponse.newBuilder()
                .setHeader(place.getHeader())
                .setFence(place.getFence())
                .setHeld(place.getElected())
                .setModRevision(place.getModRevision())
                .setHeldModRevision(place.getHeldModRevision())
                .build();
    }

    private static EtcdElection.CampaignResponse elected(
            EtcdCall call, ByteString name, long lease, LockResponse place) {
        var response = EtcdElection.CampaignResponse.newBuilder();
        response.getLeaderBuilder()
                .setName(name)
                .setKey(place.getFence().getKey())
                .setRev(place.getFence().getCreateRevision())
                .setLease(lease);
        return response.setHeader(call.header(place.getHeader())).build();
    }

    /** The lease that a request names, or a new one if it names none. */
    private static CompletableFuture<Long> leaseOf(EtcdCall call, long requested) {
        EtcdLeases.requirePossible(requested);
        if (requested != 0) return completedFuture(requested);
        var grant = GrantLeaseRequest.newBuilder().setTtlMs(OWN_LEASE_MILLIS).build();
        return call.ask(LeasesGrpc.getGrantMethod(), grant).thenApply(LeaseResponse::getLease);
    }

    private CompletableFuture<LockResponse> acquire(EtcdCall call, Attempt attempt) {
        if (isStopping || call.hasEnded()) throw EtcdAvailability.turnedAway();
        var waiter = new EtcdLockWaiter(call, attempt);
        waiters.add(waiter);
        var _ = waiter.finished.thenRun(() -> waiters.remove(waiter));
        waiter.start();
        return EtcdErrors.replace(
                EtcdErrors.replace(waiter.acquired, ErrorReason.LEASE_NOT_FOUND, NO_LEASE),
                ErrorReason.FENCE_STALE,
                PLACE_LOST);
    }

    /**
     * Fails all calls that wait for a lock, because this member is stopping. The error makes their
     * clients retry at another member. Completes when these calls have left the locks' queues.
     */
    CompletableFuture<Void> stop() {
        isStopping = true;
        CompletableFuture<Void> left = completedFuture(null);
        for (EtcdLockWaiter waiter : List.copyOf(waiters)) {
            waiter.fail(EtcdAvailability.turnedAway());
            left = CompletableFuture.allOf(left, waiter.finished);
        }
        return left;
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
        // Quorate returns INVALID both for an oversized value and for an invalid leader key. etcd's
        // error for an invalid leader key is "not leader". So translate INVALID to that error
        // whenever the value's size cannot be the cause.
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
