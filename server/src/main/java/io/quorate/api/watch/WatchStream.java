package io.quorate.api.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.ReadLevel;
import io.quorate.auth.ReadGuard;
import io.quorate.call.FailureCallback;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.access.Access;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.watch.WatchBatch;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.replica.watch.WatchSignal;
import io.quorate.replica.watch.WatchSink;
import io.quorate.transport.Responses;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongFunction;

/**
 * Connects one watch to its client. The watch opens only after this node has caught up to the
 * watch's start revision. The group's {@code WatchHub} then sends events as fast as the client
 * reads them. Runs on the event loop.
 */
final class WatchStream implements WatchSink {

    /** The watch pauses while this many bytes of responses wait to be sent to the client. */
    private static final int WAITING_BYTES_MAX = 16 << 10;

    private final WatchService service;
    private final GroupContext group;
    private final ServerCallStreamObserver<WatchResponse> call;
    private final WatchRequest request;
    private final ReadGuard guard;
    private final IntFunction<WatchSelector> filter;
    private final long progressNanos;
    private final BooleanSupplier waitsForLeader = WatchService.WAITS_FOR_LEADER.get();
    private Optional<Long> watch = Optional.empty();
    private long epoch;
    private int keyspaceId;
    private long keyspaceCreated;

    WatchStream(
            WatchService service,
            ServerCallStreamObserver<WatchResponse> call,
            WatchRequest request,
            ReadGuard guard,
            IntFunction<WatchSelector> filter,
            long progressNanos) {
        this.service = service;
        this.group = service.group;
        this.call = call;
        this.request = request;
        this.guard = guard;
        this.filter = filter;
        this.progressNanos = progressNanos;
    }

    /**
     * Opens the watch at the requested revision. If the request has no start revision, the watch
     * starts after the current revision.
     *
     * @param now the consistency level at which to read the current revision
     */
    void begin(ReadLevel now) {
        String keyspace = request.getContext().getKeyspace();
        call.setOnReadyThreshold(WAITING_BYTES_MAX);
        call.setOnReadyHandler(() -> signal(WatchSignal.Ready::new));
        call.setOnCancelHandler(() -> signal(WatchSignal.Closed::new));
        FailureCallback caller = group.names().failureCallback(call);
        group.names().read(callback -> opening(now, callback), keyspace, caller, this::open);
    }

    /**
     * Builds the read that must finish before the watch opens. The read makes this node catch up.
     * For example, a watch from revision 10 waits until this node has applied revision 9, or has
     * learned that revision 9 does not exist yet.
     */
    private ReplicaInput.Request opening(ReadLevel now, ReadCallback callback) {
        long from = request.getFromRevision();
        if (from == 0) return now.read(callback);
        if (from == 1) return ReadLevel.EVENTUAL.read(callback);
        return new ReplicaInput.ReadAtLeast(from - 1, callback);
    }

    void requestProgress() {
        signal(WatchSignal.ProgressWanted::new);
    }

    private void signal(LongFunction<WatchSignal> what) {
        watch.ifPresent(id -> group.mailbox().post(new ReplicaInput.FromWatch(what.apply(id))));
    }

    private void open(KeyValueMachine state, ReplicaPosition position, int keyspace) {
        if (!guard.admits(state, keyspace, group.names().failureCallback(call))) return;
        keyspaceId = keyspace;
        epoch = position.epoch();
        keyspaceCreated = group.names().createdRevision(request.getContext().getKeyspace());
        if (call.isCancelled()) return;
        // A keyspace can be deleted and then created again under the same name. Refuse a start
        // revision that could belong to the deleted keyspace. Two cases skip this check: revision
        // 1, which means "all changes of the current keyspace", and a compacted revision, which
        // WatchHub refuses later.
        long from = request.getFromRevision();
        boolean isOfDeleted =
                from > 1
                        && from >= state.compactedRevision()
                        && group.names()
                                .mayBeOfDeleted(state, request.getContext().getKeyspace(), from);
        if (isOfDeleted) {
            Responses.fail(call, KeyspaceErrors.createdLater(keyspaceCreated, from));
            return;
        }
        boolean isWhole = from == 1 && state.compactedRevision() <= 1;
        long first = isWhole ? Math.max(1, keyspaceCreated) : from;
        watch = service.hub.open(filter.apply(keyspace), first, progressNanos, this);
    }

    @Override
    public Access authorize(KeyValueMachine state) {
        return guard.authorize(state, keyspaceId);
    }

    @Override
    public boolean waitsForLeader() {
        return waitsForLeader.getAsBoolean();
    }

    @Override
    public boolean isReady() {
        if (!call.isReady()) return false;
        if (service.responseBudget.hasCapacity()) return true;
        service.responseBudget.whenAvailable(() -> signal(WatchSignal.Ready::new));
        return false;
    }

    @Override
    public void send(WatchBatch batch) {
        if (call.isCancelled()) return;
        var position = new ReplicaPosition(batch.term(), new Floor(epoch, batch.revision()));
        var response =
                WatchResponse.newBuilder()
                        .setHeader(group.headers().of(position, batch.revision()))
                        .setThrough(batch.through())
                        .setKeyspaceCreatedRevision(keyspaceCreated);
        for (KeyEvent event : batch.events()) response.addEvents(service.events.of(event));
        call.onNext(response.build());
    }

    @Override
    public void end(WatchEnd why) {
        Responses.fail(call, group.failures().of(why));
    }
}
