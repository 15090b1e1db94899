package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.Log;
import io.quorate.client.internal.loop.SuspendAwareClock;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.RevokeLeaseRequest;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/**
 * The keep-alive of one lease. The client renews the lease as long as it runs and reaches the
 * cluster, and reports when the lease may have expired. The time to live counts from when the last
 * successful request was sent, so the client never expects the lease to last longer than the
 * cluster does. Thread-safe.
 */
final class LeaseKeepAlive {

    /** How many times the client renews a lease within one time to live. */
    private static final int RENEWALS_PER_TTL = 3;

    /** A failed renewal is retried after the time to live divided by this number. */
    private static final int RETRIES_PER_TTL = 12;

    /** The most random lease ids to try. Among 2^62 ids, repeated collisions are very unlikely. */
    private static final int DRAWS_MAX = 8;

    private final KvClient client;
    private final long id;
    private final long ttlNanos;
    private final CompletableFuture<KvException> lost = new CompletableFuture<>();
    private final AtomicBoolean isReported = new AtomicBoolean();
    private volatile long validUntilNanos;
    private volatile boolean isReleased;
    private volatile String purpose;

    private LeaseKeepAlive(KvClient client, long id, Duration ttl) {
        this.client = client;
        this.id = id;
        this.purpose = "The lease " + id;
        // Round down to milliseconds like the cluster, so the client never overestimates the TTL.
        this.ttlNanos = TimeUnit.MILLISECONDS.toNanos(TimeUnit.MILLISECONDS.convert(ttl));
    }

    /** Grants a new lease. */
    static CompletableFuture<LeaseKeepAlive> granted(KvClient client, Duration ttl) {
        return granted(client, ttl, new SplittableRandom(), DRAWS_MAX);
    }

    /**
     * Grants a lease with an unused id. If a lease with the drawn id exists, it may come from an
     * earlier attempt whose response was lost. But it may also belong to another process: a cloned
     * process draws the same ids as its twin. So the client leaves that lease alone and draws
     * another id, at most {@code draws} ids in all.
     */
    static CompletableFuture<LeaseKeepAlive> granted(
            KvClient client, Duration ttl, RandomGenerator random, int draws) {
        long id = random.nextLong(1, Limits.OWN_LEASE_MIN);
        long sentNanos = SuspendAwareClock.TIME.nanos();
        return client.leases()
                .granted(id, ttl, CallKind.WRITE_ONCE)
                .start()
                .thenApply(granted -> client.inGroup(granted.header().group()))
                .thenCompose(there -> new LeaseKeepAlive(there, id, ttl).begun(sentNanos))
                .exceptionallyCompose(failure -> {
                    KvException why = reason(failure);
                    return why.reason() == Reason.LEASE_EXISTS && draws > 1
                            ? granted(client, ttl, random, draws - 1)
                            : CompletableFuture.failedFuture(why);
                });
    }

    /** Starts the keep-alive. Renews at once if the grant took a third of the TTL or more. */
    private CompletableFuture<LeaseKeepAlive> begun(long sentNanos) {
        long nowNanos = SuspendAwareClock.TIME.nanos();
        if (nowNanos - sentNanos < ttlNanos / RENEWALS_PER_TTL) {
            return CompletableFuture.completedFuture(held(sentNanos));
        }
        return renewed(client).thenApply(renewed -> held(nowNanos));
    }

    private LeaseKeepAlive held(long sentNanos) {
        renewedAt(sentNanos);
        client.heldLeases.add(this);
        return this;
    }

    private CompletableFuture<LeaseResult> renewed(KvClient timed) {
        var request = KeepLeaseRequest.newBuilder().setLease(id).build();
        return timed.calls.background(LeasesGrpc.getKeepOnceMethod(), request, Wire::lease);
    }

    private static KvException reason(Throwable failure) {
        Throwable cause = CallFutures.unwrapped(failure);
        if (cause instanceof KvException why) return why;
        throw new CompletionException(cause);
    }

    /** A client of the group that granted the lease. The lease id is valid only in that group. */
    KvClient client() {
        return client;
    }

    long id() {
        return id;
    }

    /** Names the lease's purpose, such as a lock, for log messages. */
    void holds(String what) {
        purpose = what;
    }

    /** Completes once the lease may have expired; never if the lease was released first. */
    CompletableFuture<KvException> lost() {
        return lost;
    }

    boolean isValid() {
        return !isReleased && !lost.isDone() && leftNanos(SuspendAwareClock.TIME.nanos()) > 0;
    }

    /** How long the lease certainly lasts after a time of {@link SuspendAwareClock#TIME}. */
    long leftNanos(long nowNanos) {
        return validUntilNanos - nowNanos;
    }

    private void renewedAt(long sentNanos) {
        validUntilNanos = sentNanos + ttlNanos;
        client.schedule(pauseNanos(SuspendAwareClock.TIME.nanos()), this::renew);
    }

    /** The time until the next renewal. A slow answer to the last one does not put it off. */
    long pauseNanos(long nowNanos) {
        return leftNanos(nowNanos) - (ttlNanos - ttlNanos / RENEWALS_PER_TTL);
    }

    /** Reports that the lease's time has passed. It is not renewed again. */
    void expire() {
        lose("its lease could not be renewed in time");
    }

    void renew() {
        if (isReleased || lost.isDone()) return;
        long sentNanos = SuspendAwareClock.TIME.nanos();
        long left = leftNanos(sentNanos);
        if (left <= 0) {
            expire();
            return;
        }
        CallFutures.then(
                renewed(client.withTimeoutNanos(Math.min(left, ttlNanos / RENEWALS_PER_TTL))),
                kept -> renewedAt(sentNanos),
                failure -> renewalFailed(reason(failure)));
    }

    private void renewalFailed(KvException why) {
        if (isGone(why) || client.isClosed()) {
            lose(why.getMessage());
            return;
        }
        long left = Math.max(0, leftNanos(SuspendAwareClock.TIME.nanos()));
        client.schedule(Math.min(left, ttlNanos / RETRIES_PER_TTL), this::renew);
    }

    /** Whether a failure means that the lease no longer exists, or its keyspace was deleted. */
    private static boolean isGone(KvException why) {
        return why.reason() == Reason.LEASE_NOT_FOUND || why.reason() == Reason.KEYSPACE_NOT_FOUND;
    }

    private KvException lost(String why) {
        return KvException.notDone(Reason.LEASE_NOT_FOUND, "lease " + id + ": " + why);
    }

    private void lose(String why) {
        client.heldLeases.remove(this);
        if (isReleased || lost.isDone() || isReported.getAndSet(true)) return;
        client.calls.metrics().leaseLost(); // before the holder is notified
        lost.complete(lost(why));
        // A logger may block, so it comes last, and not on the thread that checks other leases.
        client.execute(() -> Log.warn(purpose + " is lost: " + why));
    }

    /** Reports the lease as lost and revokes it. Used when the lock on this lease is gone. */
    void giveUp(String why) {
        if (isReleased) return;
        lose(why);
        var unused = release();
    }

    /** Ends the lease because its client is closed. */
    CompletableFuture<Void> endWithClient() {
        if (!isReleased) lost.complete(lost("the client is closed"));
        return release();
    }

    /** Ends the lease with all attached keys. If that fails, the lease ends by itself. */
    CompletableFuture<Void> release() {
        isReleased = true;
        var request = RevokeLeaseRequest.newBuilder().setLease(id).build();
        return client.calls
                .background(LeasesGrpc.getRevokeMethod(), request, Wire::revoked)
                .handle((revoked, failure) -> {
                    client.heldLeases.remove(this);
                    if (failure == null || isGone(reason(failure))) return null;
                    throw new CompletionException(reason(failure));
                });
    }
}
