package io.quorate.adapter.grpc.lock;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Objections;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.adapter.grpc.transport.Payloads;
import io.quorate.core.Bytes;
import io.quorate.core.command.Objection;
import io.quorate.core.state.Interest;
import io.quorate.core.state.KeyEvent;
import io.quorate.core.state.KeySpan;
import io.quorate.replica.Failure;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.v1.Fence;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * One lock or campaign call, which takes a place in a queue and waits until it is the first. It finds its position,
 * and watches only the place before its own. So when a client leaves the queue, only one call
 * wakes. If the client cancels the call, the place stays until its lease ends, and the client may
 * call again. A waiting call costs one watch, so the limit on watches is also the limit on waiting
 * calls.
 *
 * <p>On the loop, except for the reads of the queue.
 */
final class Queueing<T> implements NextChange.Waiter {

    /** The longest time to wait that a client may ask for. */
    private static final long WAIT_MS_MAX = TimeUnit.DAYS.toMillis(1);

    /** Makes the call's response. */
    interface Response<T> {

        /**
         * @param isFirst whether the place is the first; if not, the time to wait is over
         */
        T of(ResponseHeader header, Fence place, boolean isFirst);
    }

    /**
     * The content of a request.
     *
     * @param lease the lease of the place
     * @param value the value for the place's key; if empty, the key keeps its value
     * @param createRevision the create revision of an existing place; 0 to take a place
     * @param waitMs how long to wait; 0 for the maximum
     */
    record Asked(
            LockQueue queue,
            String keyspace,
            long lease,
            Optional<Bytes> value,
            long createRevision,
            long waitMs) {

        /** Throws the call's status if the request is invalid. */
        void check() {
            if (lease < 1) throw Failures.invalid("a lease's id is 1 to 2^63 - 2");
            if (createRevision < 0) throw Failures.invalid("create_revision is over 2^63");
            if (waitMs < 0 || waitMs > WAIT_MS_MAX) {
                throw Failures.invalid("wait_ms is at most " + WAIT_MS_MAX);
            }
        }

        /** The same request with its keyspace resolved. */
        Asked in(int number) {
            return new Asked(queue.in(number), keyspace, lease, value, createRevision, waitMs);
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

    private Asked asked;
    private final ServerCallStreamObserver<T> call;
    private final TakenPlace placed;
    private final Response<T> response;
    private final Locking locking;
    private final long waitEndsNanos;
    private long createRevision;
    private ResponseHeader header = ResponseHeader.getDefaultInstance();
    private Bytes ahead = Bytes.EMPTY;
    private Optional<NextChange> waiting = Optional.empty();

    Queueing(Asked asked, StreamObserver<T> responses, Response<T> response, Locking locking) {
        this.asked = asked;
        this.call = (ServerCallStreamObserver<T>) responses;
        this.placed = new TakenPlace(call);
        this.response = response;
        this.locking = locking;
        this.createRevision = asked.createRevision();
        long waitMs = asked.waitMs() == 0 ? WAIT_MS_MAX : asked.waitMs();
        this.waitEndsNanos = locking.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        call.setOnCancelHandler(() -> waiting.ifPresent(NextChange::cancel));
    }

    /** Takes the place, unless the request names an existing one. */
    void begin() {
        locking.names().resolve(asked.keyspace(), call, this::begin);
    }

    private void begin(int keyspace) {
        asked = asked.in(keyspace);
        if (createRevision != 0) look();
        else enter();
    }

    private void enter() {
        var entered =
                new StreamObserver<OptionalLong>() {
                    @Override
                    public void onNext(OptionalLong created) {
                        createRevision = created.orElse(0);
                    }

                    @Override
                    public void onError(Throwable refused) {
                        Answers.fail(call, (StatusRuntimeException) refused);
                    }

                    @Override
                    public void onCompleted() {
                        if (createRevision != 0) look();
                        else Answers.fail(call, keyIsTaken());
                    }
                };
        locking.writes()
                .command(
                        LockCommands.enter(asked.queue(), asked.lease(), asked.value()),
                        entered,
                        (outcome, _) -> LockCommands.entered(outcome));
    }

    private static StatusRuntimeException keyIsTaken() {
        return Failures.invalid(
                "another key has the name of this lease's place in the queue: use another lease;"
                        + " not done");
    }

    private void look() {
        if (call.isCancelled()) return;
        locking.reads()
                .look(
                        asked.queue().keyspace(),
                        placed,
                        view -> asked.queue().rank(view, asked.key(), createRevision),
                        this::ranked);
    }

    private void ranked(ResponseHeader seen, LockQueue.Rank rank) {
        switch (rank) {
            case LockQueue.Rank.First _ -> answer(seen, true);
            case LockQueue.Rank.Gone _ ->
                    Answers.fail(
                            call, Objections.status(new Objection.StaleFence(createRevision, 0)));
            case LockQueue.Rank.Behind(Bytes before) ->
                    locking.onLoop(placed, () -> await(seen, before));
        }
    }

    private void await(ResponseHeader seen, Bytes before) {
        if (call.isCancelled()) return;
        header = seen;
        ahead = before;
        watchAfter(seen.getRevision());
    }

    /** Watches the place before this one for the time that is left. */
    private void watchAfter(long revision) {
        long left = waitEndsNanos - locking.nanoTime();
        if (left <= 0) {
            answer(header, false);
            return;
        }
        var interest =
                new Interest(
                        KeySpan.ofKey(asked.queue().keyspace(), ahead),
                        Interest.Kinds.ALL,
                        Interest.Previous.LEFT_OUT);
        var next = locking.nextChange(interest, revision + 1, left, this);
        waiting = Optional.of(next);
        next.begin();
    }

    /** The client before this one may change its value, and keeps its place. */
    @Override
    public boolean counts(KeyEvent event) {
        return event.version().filter(live -> LockQueue.isStillPlace(event.key(), live)).isEmpty();
    }

    @Override
    public void changed() {
        look();
    }

    @Override
    public void othersChanged(long through) {
        if (asked.waitMs() == 0) return;
        waiting.ifPresent(NextChange::cancel);
        watchAfter(through);
    }

    @Override
    public void nothing() {
        if (asked.waitMs() == 0) return;
        waiting.ifPresent(NextChange::cancel);
        answer(header, false);
    }

    /** The wait has ended for a reason that does not concern the place, so this checks the queue again. */
    @Override
    public void ended(WatchEnd why) {
        if (why instanceof WatchEnd.Compacted) look();
        else placed.onError(locking.failures().of(why));
    }

    @Override
    public void failed(Failure why) {
        placed.onError(locking.failures().of(why));
    }

    private void answer(ResponseHeader seen, boolean isFirst) {
        Answers.send(call, response.of(seen, asked.place(createRevision), isFirst));
    }
}
