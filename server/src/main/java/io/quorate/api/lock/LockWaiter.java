package io.quorate.api.lock;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.Permit;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Observers;
import io.quorate.call.RejectionErrors;
import io.quorate.core.Bytes;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.Failure;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.Fence;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * One lock or campaign call, which joins a queue and waits until its entry is first. It watches
 * only the entry before its own, so when a client leaves the queue, only one call wakes. If the
 * client cancels the call, the entry stays until its lease ends, and the client may call again. A
 * waiting call costs one watch, so the limit on watches is also the limit on waiting calls.
 *
 * <p>Runs on the event loop, except for the reads of the queue.
 */
final class LockWaiter<T> implements OneShotWatch.Listener {

    /** The longest time to wait that a client may ask for. */
    private static final long WAIT_MS_MAX = TimeUnit.DAYS.toMillis(1);

    /** Makes the call's response. */
    interface ResponseFactory<T> {

        /**
         * @param isFirst whether the entry is first in the queue; if not, the wait has timed out
         */
        T of(ResponseHeader header, Fence place, boolean isFirst);
    }

    /**
     * A lock or campaign request.
     *
     * @param lease the lease of the queue entry
     * @param value the value for the entry's key; if absent, the key keeps its value
     * @param createRevision the create revision of an existing entry; 0 to join the queue
     * @param waitMs how long to wait; 0 for the maximum
     */
    record WaitRequest(
            LockQueue queue,
            String keyspace,
            long lease,
            Optional<Bytes> value,
            long createRevision,
            long waitMs) {

        /** Throws a gRPC error if the request is invalid. */
        void check() {
            if (lease < 1) throw GrpcErrors.invalid("a lease's id is 1 to 2^63 - 2");
            if (createRevision < 0) throw GrpcErrors.invalid("create_revision is over 2^63");
            if (waitMs < 0 || waitMs > WAIT_MS_MAX) {
                throw GrpcErrors.invalid("wait_ms is at most " + WAIT_MS_MAX);
            }
        }

        /** The same request with its keyspace resolved. */
        WaitRequest in(int number) {
            return new WaitRequest(
                    queue.in(number), keyspace, lease, value, createRevision, waitMs);
        }

        Bytes key() {
            return queue.key(lease);
        }

        Fence place(long created) {
            return Fence.newBuilder()
                    .setKeyspace(keyspace)
                    .setKey(Payloads.toWire(key()))
                    .setCreateRevision(created)
                    .build();
        }
    }

    private WaitRequest request;
    private final ServerCallStreamObserver<T> call;
    private final StreamObserver<?> enqueuedCall;
    private final ResponseFactory<T> response;
    private final LockContext context;
    private final Permit permit = Permit.ofCall().forLock();
    private final long deadlineNanos;
    private long createRevision;
    private ResponseHeader header = ResponseHeader.getDefaultInstance();
    private Bytes predecessor = Bytes.EMPTY;
    private Optional<OneShotWatch> watch = Optional.empty();

    LockWaiter(
            WaitRequest request,
            StreamObserver<T> responses,
            ResponseFactory<T> response,
            LockContext context) {
        this.request = request;
        this.call = (ServerCallStreamObserver<T>) responses;
        this.enqueuedCall = EnqueuedCall.of(call);
        this.response = response;
        this.context = context;
        this.createRevision = request.createRevision();
        long waitMs = request.waitMs() == 0 ? WAIT_MS_MAX : request.waitMs();
        this.deadlineNanos = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        call.setOnCancelHandler(() -> watch.ifPresent(OneShotWatch::cancel));
    }

    /** Joins the queue, unless the request names an existing entry, and starts to wait. */
    void begin() {
        context.group().names().resolve(request.keyspace(), call, this::begin);
    }

    private void begin(int keyspace) {
        request = request.in(keyspace);
        if (createRevision != 0) checkRank();
        else enqueue();
    }

    private void enqueue() {
        StreamObserver<OptionalLong> entered =
                Observers.of(
                        this::enqueued,
                        refused -> Responses.fail(call, (StatusRuntimeException) refused));
        context.group()
                .writes()
                .command(
                        permit,
                        LockCommands.enqueue(request.queue(), request.lease(), request.value()),
                        entered,
                        (outcome, _) -> LockCommands.enqueued(outcome));
    }

    private void enqueued(OptionalLong created) {
        createRevision = created.orElse(0);
        if (createRevision != 0) checkRank();
        else Responses.fail(call, keyIsTaken());
    }

    private static StatusRuntimeException keyIsTaken() {
        return GrpcErrors.invalid(
                "another key has the name of this lease's place in the queue: use another lease;"
                        + " not done");
    }

    private void checkRank() {
        if (call.isCancelled()) return;
        context.group()
                .reads()
                .query(
                        request.queue().keyspace(),
                        permit.locking(request.queue().name()),
                        enqueuedCall,
                        view -> request.queue().rank(view, request.key(), createRevision),
                        this::ranked);
    }

    private void ranked(ResponseHeader seen, LockQueue.Rank rank) {
        switch (rank) {
            case LockQueue.Rank.First _ -> respond(seen, true);
            case LockQueue.Rank.Gone _ ->
                    Responses.fail(
                            call,
                            RejectionErrors.status(new Rejection.StaleFence(createRevision, 0)));
            case LockQueue.Rank.Behind(Bytes before) ->
                    context.onLoop(enqueuedCall, () -> await(seen, before));
        }
    }

    private void await(ResponseHeader seen, Bytes before) {
        if (call.isCancelled()) return;
        header = seen;
        predecessor = before;
        watchAfter(seen.getRevision());
    }

    /** Watches the preceding queue entry for the remaining wait time. */
    private void watchAfter(long revision) {
        long left = deadlineNanos - context.nanoTime();
        if (left <= 0) {
            respond(header, false);
            return;
        }
        var selector =
                new WatchSelector(
                        KeySpan.ofKey(request.queue().keyspace(), predecessor),
                        WatchSelector.Kinds.ALL,
                        WatchSelector.Previous.LEFT_OUT);
        var next = new OneShotWatch(context, selector, revision + 1, left, this);
        watch = Optional.of(next);
        next.begin();
    }

    /** Whether the preceding entry has left the queue. A change of its value does not count. */
    @Override
    public boolean matches(KeyEvent event) {
        return event.version().filter(live -> LockQueue.isStillEntry(event.key(), live)).isEmpty();
    }

    @Override
    public void changed() {
        checkRank();
    }

    @Override
    public void othersChanged(long through) {
        if (request.waitMs() == 0) return;
        watch.ifPresent(OneShotWatch::cancel);
        watchAfter(through);
    }

    @Override
    public void idle() {
        if (request.waitMs() == 0) return;
        watch.ifPresent(OneShotWatch::cancel);
        respond(header, false);
    }

    /** Rechecks the queue if a compaction ended the watch, and otherwise fails the call. */
    @Override
    public void ended(WatchEnd why) {
        if (why instanceof WatchEnd.Compacted) checkRank();
        else enqueuedCall.onError(context.group().failures().of(why));
    }

    @Override
    public void failed(Failure why) {
        enqueuedCall.onError(context.group().failures().of(why));
    }

    private void respond(ResponseHeader seen, boolean isFirst) {
        Responses.send(call, response.of(seen, request.place(createRevision), isFirst));
    }
}
