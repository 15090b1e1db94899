package io.quorate.api.etcd;

import io.grpc.Status;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.UnlockRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One call of etcd's Lock or Campaign, which joins a lock's queue and waits until it is first. As
 * in etcd, a call that fails or is canceled leaves the queue. Runs on the event loop.
 *
 * <p>All calls with the same lease share one queue entry. A client may repeat its call at any
 * member while the earlier one is still joining or leaving. Three rules keep one call from removing
 * an entry with which another holds the lock:
 *
 * <ol>
 *   <li>A call joins by writing the entry, and removes it only if nobody has written it since.
 *   <li>A call that joins with an entry which is first in the queue already never removes it.
 *   <li>If another call has written the entry last, this call writes it again before it reports the
 *       lock as held.
 * </ol>
 */
final class EtcdLockWaiter {

    /** How long one attempt waits for the lock. Short, so a waiter soon notices a frozen leader. */
    private static final long WAIT_MILLIS = 3_000;

    /**
     * One request for a lock. It adds the lock's name and the lease to {@code step}, which joins
     * the queue or waits with an entry. A leader of release 0.4.0 leaves the response's mod
     * revisions 0.
     */
    interface Attempt {
        CompletableFuture<LockResponse> make(EtcdCall caller, LockRequest step);
    }

    /** Completes when the caller holds the lock. */
    final CompletableFuture<LockResponse> acquired = new CompletableFuture<>();

    /** Completes when the caller holds the lock, or this call has left the queue. */
    final CompletableFuture<Void> finished = new CompletableFuture<>();

    private final EtcdCall call;
    private final Attempt attempt;

    /** The request that takes this call out of the queue; empty if the entry has to stay. */
    private Optional<UnlockRequest> removal = Optional.empty();

    /** The last request to join the queue. It completes when its response has been handled. */
    private CompletableFuture<?> joining = CompletableFuture.completedFuture(null);

    /** The mod revision with which this call has last written the entry. */
    private long written;

    /** The create revision of the entry that this call has seen at the queue's head; else 0. */
    private long seenFirst;

    EtcdLockWaiter(EtcdCall call, Attempt attempt) {
        this.call = call;
        this.attempt = attempt;
    }

    void start() {
        call.onEnd(() -> fail(Status.CANCELLED.asRuntimeException()));
        join();
        var _ =
                acquired.whenComplete((_, why) -> {
                    if (why == null) finished.complete(null);
                    else leave();
                });
    }

    /** Fails the call, unless it has the lock already. The call then leaves the queue. */
    void fail(Throwable why) {
        acquired.completeExceptionally(why);
    }

    /**
     * Joins the queue, without waiting there. That request is not canceled if the caller leaves, so
     * that this member learns which entry it has written, and can remove it.
     */
    private void join() {
        var step = LockRequest.newBuilder().setTakesOver(true).setWaitMs(1).build();
        CompletableFuture<LockResponse> joined =
                attempt.make(call.uncancelable(), step).thenApply(this::noteWrite);
        joining = joined;
        await(joined);
    }

    private LockResponse noteWrite(LockResponse place) {
        written = place.getModRevision();
        boolean isNew = written == place.getFence().getCreateRevision();
        var unlock = UnlockRequest.newBuilder().setFence(place.getFence()).setModRevision(written);
        removal = isNew || !place.getHeld() ? Optional.of(unlock.build()) : Optional.empty();
        return place;
    }

    private void await(CompletableFuture<LockResponse> response) {
        var _ =
                response.whenComplete((place, why) -> {
                    if (why != null) fail(why);
                    else if (!acquired.isDone()) proceed(place);
                });
    }

    private void proceed(LockResponse place) {
        long created = place.getFence().getCreateRevision();
        if (!place.getHeld()) {
            await(attempt.make(call, waitingWith(created)));
        } else if (place.getHeldModRevision() == written || created == seenFirst) {
            // The caller holds the lock even if this member fails to apply the write that says so.
            var applied = call.waits().applied(place.getHeader());
            var _ = applied.whenComplete((_, _) -> acquired.complete(place));
        } else {
            seenFirst = created;
            join();
        }
    }

    private LockRequest waitingWith(long created) {
        var step = LockRequest.newBuilder().setCreateRevision(created).setWaitMs(WAIT_MILLIS);
        if (written != 0) {
            String self = call.node().dispatcher().router().self().name();
            step.getWaitingMemberBuilder().setId(self).setModRevision(written);
        }
        return step.build();
    }

    private void leave() {
        var _ =
                joining.handle((_, _) -> removal)
                        .thenCompose(unlock ->
                                unlock.isEmpty()
                                        ? CompletableFuture.completedFuture(null)
                                        : call.detached()
                                                .ask(LocksGrpc.getUnlockMethod(), unlock.get()))
                        .whenComplete((_, _) -> finished.complete(null));
    }
}
