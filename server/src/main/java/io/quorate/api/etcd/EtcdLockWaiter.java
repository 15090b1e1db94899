package io.quorate.api.etcd;

import io.grpc.Status;
import io.quorate.v1.CampaignResponse;
import io.quorate.v1.Fence;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.UnlockRequest;

import java.util.concurrent.CompletableFuture;

/**
 * One call of etcd's Lock or Campaign, which joins a lock's queue and waits until it is first. As
 * in etcd, a call that fails or is canceled leaves the queue. Runs on the event loop.
 *
 * <p>All calls with the same lease share one queue entry, and a client may repeat its call at any
 * member while the earlier one is still leaving. So each call takes the entry over by writing it,
 * and removes it only if no other call has written it since. Otherwise the earlier call could
 * release a lock that the later one holds.
 */
final class EtcdLockWaiter {

    /** How long one attempt waits for the lock. Short, so a waiter soon notices a frozen leader. */
    private static final long WAIT_MILLIS = 3_000;

    /**
     * The caller's entry in the queue of a lock or an election. The first entry holds the lock.
     *
     * @param modRevision the revision at which the request wrote the entry. It is 0 if the request
     *     only waited, or if the leader runs release 0.4.0
     */
    record Place(
            ResponseHeader header, Fence fence, long lease, long modRevision, boolean isFirst) {

        static Place of(LockResponse lock, long lease) {
            return new Place(
                    lock.getHeader(),
                    lock.getFence(),
                    lease,
                    lock.getModRevision(),
                    lock.getHeld());
        }

        static Place of(CampaignResponse won, long lease) {
            return new Place(
                    won.getHeader(), won.getFence(), lease, won.getModRevision(), won.getElected());
        }
    }

    /**
     * One request for a lock. It joins the lock's queue if {@code createRevision} is 0. Otherwise
     * it waits with the queue entry that was created at that revision.
     */
    interface Attempt {
        CompletableFuture<Place> make(
                EtcdCall caller, long lease, long createRevision, long waitMillis);
    }

    /** Completes when the caller holds the lock. */
    final CompletableFuture<Place> acquired = new CompletableFuture<>();

    /** Completes when the caller holds the lock, or this call has left the queue. */
    final CompletableFuture<Void> finished = new CompletableFuture<>();

    private final EtcdCall call;
    private final Attempt attempt;

    EtcdLockWaiter(EtcdCall call, Attempt attempt) {
        this.call = call;
        this.attempt = attempt;
    }

    /**
     * Joins the queue, without waiting there. That request is not canceled if the caller leaves, so
     * that this member learns which entry it has created, and can remove it.
     */
    void start(CompletableFuture<Long> lease) {
        call.onEnd(() -> fail(Status.CANCELLED.asRuntimeException()));
        var _ =
                lease.thenCompose(id -> attempt.make(call.uncancelable(), id, 0, 1))
                        .whenComplete((place, why) -> {
                            if (why == null) {
                                joined(place);
                            } else {
                                fail(why);
                                finished.complete(null);
                            }
                        });
    }

    /** Fails the call, unless it has the lock already. The call then leaves the queue. */
    void fail(Throwable why) {
        acquired.completeExceptionally(why);
    }

    private void joined(Place place) {
        // An entry that this call has only found may be held by another call: by an earlier one if
        // it is first, or by a repetition of this call if the caller has left.
        boolean isNew = place.modRevision() == place.fence().getCreateRevision();
        boolean mayRemove = isNew || (!place.isFirst() && !acquired.isDone());
        var _ =
                acquired.whenComplete((_, why) -> {
                    if (why != null && mayRemove) remove(place);
                    else finished.complete(null);
                });
        await(place);
    }

    /**
     * Waits for the lock, and then until this member has applied the write that granted it. Reports
     * success even if that second wait fails, because the caller holds the lock all the same.
     */
    private void await(Place place) {
        if (acquired.isDone()) return;
        if (place.isFirst()) {
            var applied = call.waits().applied(place.header());
            var _ = applied.whenComplete((_, _) -> acquired.complete(place));
            return;
        }
        var _ =
                attempt.make(call, place.lease(), place.fence().getCreateRevision(), WAIT_MILLIS)
                        .whenComplete((next, why) -> {
                            if (why == null) await(next);
                            else fail(why);
                        });
    }

    private void remove(Place place) {
        var unlock =
                UnlockRequest.newBuilder()
                        .setFence(place.fence())
                        .setModRevision(place.modRevision());
        var _ =
                call.detached()
                        .ask(LocksGrpc.getUnlockMethod(), unlock.build())
                        .whenComplete((_, _) -> finished.complete(null));
    }
}
