package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.CampaignResponse;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Acquires one lock: grants a lease, joins the lock's queue with an entry attached to that lease,
 * and waits until the entry is first. A request that gets no response is retried at the current
 * leader, and the entry keeps its position. Thread-safe.
 */
final class LockAcquisition {

    /** The timeout of one lock request, and so the longest that a silent member delays a waiter. */
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a member may hold a lock request. The rest of the timeout is for its response. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** The least time between a lock request that fails and the next one. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * The lock or leadership to acquire. {@code value} is what the leader publishes; empty for a
     * lock. An empty {@code timeout} means no time limit.
     */
    record Spec(Bytes name, Optional<Bytes> value, Duration ttl, Optional<Duration> timeout) {

        @Override
        public String toString() {
            String what = value.isEmpty() ? "The lock " : "The leadership of ";
            return what + name.text().orElseGet(name::toString);
        }
    }

    /** This client's entry in the lock's queue. The first entry in the queue holds the lock. */
    private record Place(Header header, Fence fence, boolean isFirst) implements CallResult {

        static Place of(LockResponse response) {
            return new Place(
                    Wire.header(response.getHeader()),
                    Fence.of(response.getFence()),
                    response.getHeld());
        }

        static Place of(CampaignResponse response) {
            return new Place(
                    Wire.header(response.getHeader()),
                    Fence.of(response.getFence()),
                    response.getElected());
        }
    }

    private final KvClient client;
    private final Spec spec;
    private final Optional<Long> endsNanos;
    private final CompletableFuture<Optional<HeldLock>> result = new CompletableFuture<>();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile Optional<LeaseKeepAlive> lease = Optional.empty();
    private volatile CompletableFuture<Void> leaseReleased =
            CompletableFuture.completedFuture(null);
    private volatile Optional<CompletableFuture<Place>> call = Optional.empty();
    private long sentNanos;
    private long createRevision;
    private boolean hasBegunAgain;

    private LockAcquisition(KvClient client, Spec spec) {
        this.client =
                client.partitionOf(
                        Bytes.of(spec.name().byteString().concat(ByteString.copyFromUtf8("/"))));
        this.spec = spec;
        this.endsNanos =
                spec.timeout().map(TimeUnit.NANOSECONDS::convert).map(n -> System.nanoTime() + n);
    }

    /** Starts to acquire a lock. The result is empty on a timeout. Cancelling the future aborts. */
    static CompletableFuture<Optional<HeldLock>> start(KvClient client, Spec spec) {
        var acquisition = new LockAcquisition(client, spec);
        acquisition.begin();
        return acquisition.result;
    }

    /** Acquires a lock, blocking. Interrupting the thread aborts the acquisition. */
    static Optional<HeldLock> acquire(KvClient client, Spec spec) {
        client.core.loop.checkNotOnLoop();
        var acquisition = new LockAcquisition(client, spec);
        acquisition.begin();
        return CallFutures.uninterruptibly(acquisition::ended, acquisition::giveUp);
    }

    /** Waits for the lock. On failure, tries to leave the lock's queue before returning. */
    private Optional<HeldLock> ended() throws InterruptedException {
        // Ignore a failure to release the lease: it will expire anyway.
        if (CallFutures.get(result.exceptionally(failure -> Optional.empty())).isEmpty())
            CallFutures.get(leaseReleased.exceptionally(failure -> null));
        return CallFutures.get(result);
    }

    private void giveUp() {
        fail(KvException.notDone(Reason.CANCELLED, "given up by the caller"));
    }

    private void begin() {
        CallFutures.then(result, held -> {}, this::cancelled);
        grant();
    }

    private void grant() {
        CallFutures.then(LeaseKeepAlive.granted(client, spec.ttl()), this::queue, this::fail);
    }

    private void cancelled(Throwable failure) {
        if (failure instanceof CancellationException) fail(failure);
    }

    private void queue(LeaseKeepAlive granted) {
        lease = Optional.of(granted);
        var unused = granted.lost().thenAccept(this::fail);
        if (isOver.get()) releaseLease();
        else requestPlace();
    }

    /** Revokes the lease, which also removes this client from the lock's queue of waiters. */
    private void releaseLease() {
        call.ifPresent(waiting -> waiting.cancel(false));
        lease.ifPresent(unused -> leaseReleased = unused.release());
    }

    private void fail(Throwable failure) {
        if (!isOver.compareAndSet(false, true)) return;
        releaseLease();
        result.completeExceptionally(CallFutures.unwrapped(failure));
    }

    private void timeOut() {
        if (!isOver.compareAndSet(false, true)) return;
        releaseLease();
        result.complete(Optional.empty());
    }

    private void hold(Fence fence) {
        if (!isOver.compareAndSet(false, true)) return;
        lease.orElseThrow().holds(spec.toString());
        var held = new HeldLock(client, spec.name(), fence, lease.orElseThrow());
        LockKeyWatcher.start(client, fence, lease.orElseThrow());
        if (!result.complete(Optional.of(held))) releaseLease();
    }

    private void requestPlace() {
        if (isOver.get()) return;
        sentNanos = System.nanoTime();
        long waitMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(Math.min(leftNanos(), WAIT_NANOS)));
        long limit = Math.min(retryNanos(), CALL_NANOS);
        CallFactory timed = lease.orElseThrow().client().withTimeoutNanos(limit).calls;
        CompletableFuture<Place> attempt = attempt(timed, waitMs).start();
        call = Optional.of(attempt);
        CallFutures.then(attempt, this::placed, this::refused);
    }

    private PreparedCall<Place> attempt(CallFactory timed, long waitMs) {
        ByteString name = spec.name().byteString();
        long id = lease.orElseThrow().id();
        if (spec.value().isEmpty()) {
            var request =
                    LockRequest.newBuilder()
                            .setContext(client.options().place())
                            .setName(name)
                            .setLease(id)
                            .setWaitMs(waitMs)
                            .setCreateRevision(createRevision)
                            .build();
            return timed.request(CallKind.WAIT, LocksGrpc.getLockMethod(), request, Place::of);
        }
        // An entry that is in the queue has its value already.
        ByteString value = createRevision == 0 ? spec.value().get().byteString() : ByteString.EMPTY;
        var request =
                CampaignRequest.newBuilder()
                        .setContext(client.options().place())
                        .setName(name)
                        .setLease(id)
                        .setValue(value)
                        .setWaitMs(waitMs)
                        .setCreateRevision(createRevision)
                        .build();
        return timed.request(CallKind.WAIT, ElectionsGrpc.getCampaignMethod(), request, Place::of);
    }

    private void placed(Place place) {
        createRevision = place.fence().createRevision();
        if (place.isFirst()) hold(place.fence());
        else if (leftNanos() <= 0) timeOut();
        else requestPlace();
    }

    /**
     * Whether the lock request may have failed because its lease is in the wrong group. After a
     * keyspace is recreated in another group, the client may still send its requests to group 1.
     * Group 1 grants the lease, because a lease request names no keyspace. It then refuses the
     * lock, because it does not hold the keyspace.
     */
    private boolean isLeaseMisplaced(Throwable failure) {
        return createRevision == 0
                && !hasBegunAgain
                && failure instanceof KvException why
                && why.reason() == Reason.KEYSPACE_NOT_FOUND;
    }

    private void beginAgain() {
        hasBegunAgain = true;
        releaseLease();
        grant();
    }

    /** How much longer the caller waits for the lock; negative once that time is over. */
    private long leftNanos() {
        return endsNanos.map(ends -> ends - System.nanoTime()).orElse(Long.MAX_VALUE);
    }

    /** How much longer to ask for an answer: until the client's timeout after the caller's time. */
    private long retryNanos() {
        return Math.min(leftNanos(), CALL_NANOS) + client.options().timeoutNanos();
    }

    /**
     * Handles a failed lock request. Retries a transient failure while the lease is certainly
     * valid, because the client's entry in the lock's queue lasts as long as the lease.
     */
    private void refused(Throwable failure) {
        boolean mayPass = failure instanceof KvException why && why.reason().mayPass();
        boolean goesOn = mayPass && lease.orElseThrow().isValid() && !client.isClosed();
        if (isLeaseMisplaced(failure)) beginAgain();
        else if (!goesOn || retryNanos() <= PAUSE_NANOS) fail(failure);
        else client.schedule(sentNanos + PAUSE_NANOS - System.nanoTime(), this::requestPlace);
    }
}
