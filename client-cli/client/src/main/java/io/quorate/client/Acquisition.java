package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LocksGrpc;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Acquires one lock: grants a lease, takes a place in the queue that lasts as long as the lease, and
 * waits until that place is the first. A lost call is repeated at the current leader, and the place
 * stays where it is. Thread-safe.
 */
final class Acquisition {

    /** How long one call waits, so that a member that falls silent does not hold it up for long. */
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The pause after a call that failed because of the cluster, not because of the lock. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * What is wanted.
     *
     * @param value the value that the leader publishes; empty for a lock
     * @param patience how long to wait for it; empty: without a time limit
     */
    record Wanted(Bytes name, Optional<Bytes> value, Duration ttl, Optional<Duration> patience) {

        @Override
        public String toString() {
            String what = value.isEmpty() ? "The lock " : "The leadership of ";
            return what + name.text().orElseGet(name::toString);
        }
    }

    private final KvClient client;
    private final Wanted wanted;
    private final OptionalLong endsNanos;
    private final CompletableFuture<Optional<HeldLock>> result = new CompletableFuture<>();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile Optional<KeptLease> lease = Optional.empty();
    private volatile CompletableFuture<Void> freed = CompletableFuture.completedFuture(null);
    private volatile Optional<CompletableFuture<PlaceResult>> call = Optional.empty();
    private long createRevision;
    private boolean hasBegunAgain;

    private Acquisition(KvClient client, Wanted wanted) {
        this.client = client;
        this.wanted = wanted;
        this.endsNanos =
                wanted.patience().isEmpty()
                        ? OptionalLong.empty()
                        : OptionalLong.of(System.nanoTime() + nanos(wanted.patience().get()));
    }

    /** Of a time that is too long to count, the longest that can be counted. */
    private static long nanos(Duration patience) {
        return TimeUnit.NANOSECONDS.convert(patience);
    }

    /** Begins one. It completes empty if the time limit ends. Cancelling the future gives it up. */
    static CompletableFuture<Optional<HeldLock>> begun(KvClient client, Wanted wanted) {
        var acquisition = new Acquisition(client, wanted);
        acquisition.begin();
        return acquisition.result;
    }

    /** Waits for one. A thread that is interrupted gives it up. */
    static Optional<HeldLock> awaited(KvClient client, Wanted wanted) {
        client.checkNotOnLoop();
        var acquisition = new Acquisition(client, wanted);
        acquisition.begin();
        return Waiting.uninterruptibly(acquisition::ended, acquisition::giveUp);
    }

    /**
     * The lock, if there is one. Otherwise tries to leave the queue before it returns or throws.
     */
    private Optional<HeldLock> ended() throws InterruptedException {
        try {
            Optional<HeldLock> held = result.get();
            if (held.isEmpty()) freed();
            return held;
        } catch (ExecutionException failed) {
            freed();
            if (failed.getCause() instanceof KvException why) throw why.thrownHere();
            throw new IllegalStateException(failed.getCause());
        }
    }

    /** Waits until the lease has ended. If that fails, the lease ends by itself. */
    private void freed() throws InterruptedException {
        try {
            freed.get();
        } catch (ExecutionException endsByItself) {
            return;
        }
    }

    private void giveUp() {
        fail(KvException.notDone(Reason.CANCELLED, "given up by the caller"));
    }

    private void begin() {
        Waiting.then(result, (held, failure) -> cancelled(failure));
        grant();
    }

    private void grant() {
        Waiting.then(
                KeptLease.granted(client, wanted.ttl()),
                (granted, failure) -> {
                    if (failure != null) fail(failure);
                    else queue(granted);
                });
    }

    private void cancelled(Throwable failure) {
        if (failure instanceof CancellationException cancelled) fail(cancelled);
    }

    private void queue(KeptLease granted) {
        lease = Optional.of(granted);
        var unused = granted.lost().thenAccept(this::fail);
        if (isOver.get()) free();
        else ask();
    }

    /** Ends the lease, which also removes the place in the queue. */
    private void free() {
        call.ifPresent(waiting -> waiting.cancel(false));
        lease.ifPresent(unused -> freed = unused.release());
    }

    private void fail(Throwable failure) {
        if (!isOver.compareAndSet(false, true)) return;
        free();
        result.completeExceptionally(
                failure instanceof CompletionException ? failure.getCause() : failure);
    }

    private void failForLackOfPatience() {
        if (!isOver.compareAndSet(false, true)) return;
        free();
        result.complete(Optional.empty());
    }

    private void hold(Fence fence) {
        if (!isOver.compareAndSet(false, true)) return;
        lease.orElseThrow().holds(wanted.toString());
        var held = new HeldLock(client, wanted.name(), fence, lease.orElseThrow());
        HeldPlace.watched(client, fence, lease.orElseThrow());
        if (!result.complete(Optional.of(held))) free();
    }

    private void ask() {
        if (isOver.get()) return;
        long left = endsNanos.isEmpty() ? CALL_NANOS : endsNanos.getAsLong() - System.nanoTime();
        long waitMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(Math.min(left, CALL_NANOS)));
        long limit = TimeUnit.MILLISECONDS.toNanos(waitMs) + client.options().timeoutNanos();
        CompletableFuture<PlaceResult> asked =
                asked(lease.orElseThrow().client().patient(limit), waitMs);
        call = Optional.of(asked);
        Waiting.then(
                asked,
                (place, failure) -> {
                    if (failure == null) placed(place);
                    else if (isLeaseMisplaced(failure)) beginAgain();
                    else refused(failure);
                });
    }

    private CompletableFuture<PlaceResult> asked(KvClient patient, long waitMs) {
        ByteString name = wanted.name().byteString();
        long id = lease.orElseThrow().id();
        if (wanted.value().isEmpty()) {
            var request =
                    LockRequest.newBuilder()
                            .setContext(client.options().place())
                            .setName(name)
                            .setLease(id)
                            .setWaitMs(waitMs)
                            .setCreateRevision(createRevision)
                            .build();
            return patient.ask(CallKind.WAIT, LocksGrpc.getLockMethod(), request, LockWire::place);
        }
        var request =
                CampaignRequest.newBuilder()
                        .setContext(client.options().place())
                        .setName(name)
                        .setLease(id)
                        .setValue(wanted.value().get().byteString())
                        .setWaitMs(waitMs)
                        .setCreateRevision(createRevision)
                        .build();
        return patient.ask(
                CallKind.WAIT, ElectionsGrpc.getCampaignMethod(), request, LockWire::place);
    }

    private void placed(PlaceResult place) {
        createRevision = place.fence().createRevision();
        if (place.isFirst()) hold(place.fence());
        else if (isOutOfPatience()) failForLackOfPatience();
        else ask();
    }

    /** Group 1 grants a lease even if the keyspace has been made again in another group. */
    private boolean isLeaseMisplaced(Throwable failure) {
        return createRevision == 0
                && !hasBegunAgain
                && failure instanceof KvException why
                && why.reason() == Reason.KEYSPACE_NOT_FOUND;
    }

    private void beginAgain() {
        hasBegunAgain = true;
        free();
        grant();
    }

    private boolean isOutOfPatience() {
        return endsNanos.isPresent() && endsNanos.getAsLong() - System.nanoTime() <= 0;
    }

    /**
     * Asks again if the failure may pass and the lease, and so the place, certainly still exists.
     */
    private void refused(Throwable failure) {
        boolean mayPass = failure instanceof KvException why && why.reason().mayPass();
        boolean goesOn = mayPass && lease.orElseThrow().isCountedOn() && !client.isClosed();
        if (!goesOn || isOutOfPatience()) fail(failure);
        else client.afterwards(PAUSE_NANOS, this::ask);
    }
}
