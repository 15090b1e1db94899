package io.quorate.api.etcd;

import io.grpc.Status;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.UnlockRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One call of etcd's Lock or Campaign. The call adds an entry to the lock's queue, and waits until
 * that entry is first. As in etcd, a call that fails or is canceled removes its entry. Runs on the
 * event loop.
 *
 * <p>All calls with the same lease share one queue entry, which allows a race. A client can retry
 * at any member and get the lock while its failed earlier call is still cleaning up. If the earlier
 * call then removed the shared entry, the client would lose the lock without knowing. Three rules
 * prevent that:
 *
 * <ol>
 *   <li>A call joins the queue by writing the entry. The call removes the entry only if no other
 *       call has written the entry since.
 *   <li>A call never removes an entry that already held the lock when the call joined.
 *   <li>Before a call reports the lock as held, it writes the entry again if the last write came
 *       from another call. By rule 1, that other call can then no longer remove the entry.
 * </ol>
 */
final class EtcdLockWaiter {

    /**
     * How long one lock request waits for the lock before the request is sent again. The wait is
     * short, so that this member soon notices if the consensus leader hangs.
     */
    private static final long WAIT_MILLIS = 3_000;

    /**
     * Sends one lock or campaign request to the consensus group. If {@code createRevision} is 0,
     * the request joins the lock's queue. Otherwise the request waits until the queue entry with
     * that create revision is first in the queue.
     *
     * <p>If the group's leader runs Quorate 0.4.0, the mod revisions in the response are 0.
     */
    interface Attempt {
        CompletableFuture<LockResponse> make(EtcdCall caller, long createRevision, long waitMillis);
    }

    /** Completes when the caller holds the lock. */
    final CompletableFuture<LockResponse> acquired = new CompletableFuture<>();

    /** Completes when the caller holds the lock, or this call has left the queue. */
    final CompletableFuture<Void> finished = new CompletableFuture<>();

    private final EtcdCall call;
    private final Attempt attempt;

    /** The request that takes this call out of the queue; empty if the entry has to stay. */
    private Optional<UnlockRequest> removal = Optional.empty();

    /** The latest request to join the queue. Completes once its response has been handled. */
    private CompletableFuture<?> joining = CompletableFuture.completedFuture(null);

    /** The revision of this call's latest write to the queue entry. */
    private long written;

    /**
     * The create revision of the queue entry that this call last rewrote; 0 if none. A call
     * rewrites its entry so that no other call can remove it (rule 3 in the class comment). This
     * field keeps the call from rewriting the same entry twice.
     */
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

    /** Fails the call and takes it out of the lock's queue, unless it already holds the lock. */
    void fail(Throwable why) {
        acquired.completeExceptionally(why);
    }

    /**
     * Adds this call's entry to the queue, without waiting for the lock. If the client cancels the
     * call, the request still runs to its end, because the cleanup needs the response to know which
     * entry to remove.
     */
    private void join() {
        CompletableFuture<LockResponse> joined =
                attempt.make(call.uncancelable(), 0, 1).thenApply(this::noteWrite);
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
            await(attempt.make(call, created, WAIT_MILLIS));
        } else if (place.getHeldModRevision() == written || created == seenFirst) {
            // Wait until this member has applied the response's revision. Report success even if
            // that wait fails, because the caller already holds the lock.
            var applied = call.waits().applied(place.getHeader());
            var _ = applied.whenComplete((_, _) -> acquired.complete(place));
        } else {
            seenFirst = created;
            join();
        }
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
