package io.quorate.api.lock;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.WriteSubmitter;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Observers;
import io.quorate.call.RejectionErrors;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Version;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One call that waits for a lock, or campaigns in an election. The call adds an entry to the lock's
 * queue, and waits until that entry is first. If the client cancels the call, the entry stays until
 * its lease ends, so the client can call again and keep its place.
 *
 * <p>Each call watches only the entry just ahead of its own, so a client that leaves the queue
 * wakes only one call. These watches count toward the limit on watches, which therefore also limits
 * the number of waiting calls.
 *
 * <p>Runs on the event loop, except for the reads of the queue.
 */
final class LockWaiter<T> implements OneShotWatch.Listener {

    /** The longest time to wait that a client may ask for. */
    private static final long WAIT_MS_MAX = TimeUnit.DAYS.toMillis(1);

    private final LocksService service;
    private final ServerCallStreamObserver<T> call;
    private final StreamObserver<?> enqueuedCall;
    private final Function<LockResponse, T> toResponse;
    private final Permit permit = Permit.ofCall().forLock();
    private final String keyspaceName;
    private final long lease;
    private final Optional<Bytes> value;
    private final LockCommands.Existing existing;
    private final boolean hasTimeout;
    private final long deadlineNanos;
    private LockQueue queue;

    /** The create revision of this call's queue entry; 0 until the entry exists. */
    private long createRevision;

    /**
     * The mod revision that this call's key had just after the call joined the lock's queue. 0 if
     * the call did not join the queue itself, but resumes the wait of an earlier call.
     */
    private long modRevision;

    private ResponseHeader header = ResponseHeader.getDefaultInstance();
    private Bytes predecessor = Bytes.EMPTY;
    private Optional<OneShotWatch> watch = Optional.empty();

    /**
     * Creates a waiter, or throws a gRPC error if the request is invalid.
     *
     * @param value the value to store in the waiter's key in the lock's queue. If empty, a key that
     *     already exists keeps its value.
     */
    LockWaiter(
            LocksService service,
            LockRequest request,
            Optional<Bytes> value,
            StreamObserver<T> responses,
            Function<LockResponse, T> toResponse) {
        this.queue = LockQueue.of(request.getName());
        check(request);
        this.service = service;
        this.call = (ServerCallStreamObserver<T>) responses;
        this.enqueuedCall = EnqueuedCall.of(call);
        this.toResponse = toResponse;
        this.keyspaceName = request.getContext().getKeyspace();
        this.lease = request.getLease();
        this.value = value;
        this.existing =
                request.getTakesOver()
                        ? LockCommands.Existing.REWRITTEN
                        : LockCommands.Existing.KEPT;
        this.createRevision = request.getCreateRevision();
        this.hasTimeout = request.getWaitMs() != 0;
        long waitMs = hasTimeout ? request.getWaitMs() : WAIT_MS_MAX;
        this.deadlineNanos = service.clock().getAsLong() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        call.setOnCancelHandler(() -> watch.ifPresent(OneShotWatch::cancel));
    }

    private static void check(LockRequest request) {
        if (request.getLease() < 1) throw GrpcErrors.invalid("a lease's id is 1 to 2^63 - 2");
        if (request.getCreateRevision() < 0)
            throw GrpcErrors.invalid("create_revision is over 2^63");
        if (request.getWaitMs() < 0 || request.getWaitMs() > WAIT_MS_MAX)
            throw GrpcErrors.invalid("wait_ms is at most " + WAIT_MS_MAX);
    }

    /** Joins the queue, unless the request names an existing entry, and starts to wait. */
    void begin() {
        service.group().names().resolve(keyspaceName, call, this::begin);
    }

    private void begin(int keyspace) {
        queue = queue.in(keyspace);
        if (createRevision != 0) checkRank();
        else enqueue();
    }

    private void enqueue() {
        StreamObserver<Optional<Version>> entered =
                Observers.of(
                        this::enqueued,
                        refused -> Responses.fail(call, (StatusRuntimeException) refused));
        Command command = LockCommands.enqueue(queue, lease, value, existing);
        WriteSubmitter writes = service.group().writes();
        writes.command(permit, command, entered, (outcome, _) -> LockCommands.enqueued(outcome));
    }

    private void enqueued(Optional<Version> entry) {
        createRevision = entry.map(Version::createRevision).orElse(0L);
        modRevision = entry.map(Version::modRevision).orElse(0L);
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
        ReadGuard guard = permit.locking(queue.name());
        Function<KeyValueView, LockQueue.Rank> rank =
                view -> queue.rank(view, queue.key(lease), createRevision);
        service.group().reads().query(queue.keyspace(), guard, enqueuedCall, rank, this::ranked);
    }

    private void ranked(ResponseHeader seen, LockQueue.Rank rank) {
        switch (rank) {
            case LockQueue.Rank.First(long written) ->
                    respond(response(seen).setHeld(true).setHeldModRevision(written));
            case LockQueue.Rank.Gone _ ->
                    Responses.fail(
                            call,
                            RejectionErrors.status(new Rejection.StaleFence(createRevision, 0)));
            case LockQueue.Rank.Behind(Bytes before) ->
                    service.onLoop(enqueuedCall, () -> await(seen, before));
        }
    }

    private void await(ResponseHeader seen, Bytes before) {
        if (call.isCancelled()) return;
        header = seen;
        predecessor = before;
        watchAfter(seen.getRevision());
    }

    /**
     * Watches the entry just ahead of this call's entry in the lock's queue, for changes after
     * {@code revision}. The wait ends at this call's deadline.
     */
    private void watchAfter(long revision) {
        long left = deadlineNanos - service.clock().getAsLong();
        if (left <= 0) {
            respond(response(header));
            return;
        }
        var selector = WatchSelector.allOf(KeySpan.ofKey(queue.keyspace(), predecessor));
        var next = new OneShotWatch(service, selector, revision + 1, left, this);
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
        if (!hasTimeout) return;
        watch.ifPresent(OneShotWatch::cancel);
        watchAfter(through);
    }

    @Override
    public void idle() {
        if (!hasTimeout) return;
        watch.ifPresent(OneShotWatch::cancel);
        respond(response(header));
    }

    @Override
    public void compacted() {
        checkRank();
    }

    @Override
    public void failed(StatusRuntimeException why) {
        enqueuedCall.onError(why);
    }

    /** Starts a response that describes this call's queue entry, with {@code held} still false. */
    private LockResponse.Builder response(ResponseHeader seen) {
        var response = LockResponse.newBuilder().setHeader(seen).setModRevision(modRevision);
        response.getFenceBuilder()
                .setKeyspace(keyspaceName)
                .setKey(Payloads.toWire(queue.key(lease)))
                .setCreateRevision(createRevision);
        return response;
    }

    private void respond(LockResponse.Builder response) {
        Responses.send(call, toResponse.apply(response.build()));
    }
}
