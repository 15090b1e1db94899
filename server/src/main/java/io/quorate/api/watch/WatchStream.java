package io.quorate.api.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.auth.ReadGuard;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.access.Access;
import io.quorate.core.command.Keyspace;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.watch.WatchBatch;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchSignal;
import io.quorate.replica.watch.WatchSink;
import io.quorate.transport.Responses;
import io.quorate.v1.WatchResponse;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongFunction;

/**
 * Connects one watch to its client. It opens with a read, which ensures that the node has applied
 * the revision at which it begins. The watch hub then sends as much as the stream accepts. Runs on
 * the event loop.
 */
final class WatchStream implements WatchSink {

    /** The stream accepts nothing while this many bytes wait for the client. */
    private static final int WAITING_BYTES_MAX = 16 << 10;

    private final ServerCallStreamObserver<WatchResponse> call;
    private final ReplicaMailbox mailbox;
    private final ResponseHeaders headers;
    private final GrpcErrors failures;
    private final WatchHub hub;
    private final IntFunction<WatchSelector> filter;
    private final long from;
    private final long progressNanos;
    private final ResponseBudget responseBudget;
    private final WireEventCache events;
    private final BooleanSupplier waitsForLeader;
    private Optional<Long> watch = Optional.empty();
    private long epoch;
    private ReadGuard guard = (_, _) -> Access.DENIED;
    private int keyspaceId;
    private String keyspaceName = "";
    private long keyspaceCreated;

    WatchStream(
            ServerCallStreamObserver<WatchResponse> call,
            ReplicaMailbox mailbox,
            ResponseHeaders headers,
            GrpcErrors failures,
            WatchHub hub,
            IntFunction<WatchSelector> filter,
            long from,
            long progressNanos,
            ResponseBudget responseBudget,
            WireEventCache events,
            BooleanSupplier waitsForLeader) {
        this.call = call;
        this.mailbox = mailbox;
        this.headers = headers;
        this.failures = failures;
        this.hub = hub;
        this.filter = filter;
        this.from = from;
        this.progressNanos = progressNanos;
        this.responseBudget = responseBudget;
        this.events = events;
        this.waitsForLeader = waitsForLeader;
    }

    /**
     * Opens the watch at its first revision, or at the current one as the consistency level defines
     * it.
     */
    void begin(ReadLevel now, String keyspace, ReadGuard ofKeys, KeyspaceResolver names) {
        guard = ofKeys;
        keyspaceName = keyspace;
        call.setOnReadyThreshold(WAITING_BYTES_MAX);
        call.setOnReadyHandler(() -> signal(WatchSignal.Ready::new));
        call.setOnCancelHandler(() -> signal(WatchSignal.Closed::new));
        names.read(
                callback -> opening(now, callback),
                keyspace,
                FailureCallback.of(call, failures),
                this::open);
    }

    /**
     * The read that opens the watch. A node that has not applied the first revision yet waits until
     * it has, or until it learns that the revision does not exist.
     */
    private ReplicaInput.Request opening(ReadLevel now, ReadCallback callback) {
        if (from == 0) return now.read(callback);
        if (from == 1) return ReadLevel.EVENTUAL.read(callback);
        return new ReplicaInput.ReadAtLeast(from - 1, callback);
    }

    void requestProgress() {
        signal(WatchSignal.ProgressWanted::new);
    }

    private void signal(LongFunction<WatchSignal> what) {
        watch.ifPresent(id -> mailbox.post(new ReplicaInput.FromWatch(what.apply(id))));
    }

    private void open(KeyValueMachine state, ReplicaPosition position, int keyspace) {
        if (!guard.admits(state, keyspace, FailureCallback.of(call, failures))) return;
        keyspaceId = keyspace;
        epoch = position.epoch();
        // Note the keyspace's creation revision only in group 1, whose revision it is. Any other
        // group is deleted with its keyspace, so it needs none.
        if (failures.group().isFirst()) {
            keyspaceCreated =
                    state.keyspaces().named(keyspaceName).map(Keyspace::createdRevision).orElse(0L);
        }
        if (call.isCancelled()) return;
        watch = hub.open(filter.apply(keyspace), from, progressNanos, this);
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
        if (responseBudget.hasCapacity()) return true;
        responseBudget.whenAvailable(() -> signal(WatchSignal.Ready::new));
        return false;
    }

    @Override
    public void send(WatchBatch batch) {
        if (call.isCancelled()) return;
        var position = new ReplicaPosition(batch.term(), new Floor(epoch, batch.revision()));
        var response =
                WatchResponse.newBuilder()
                        .setHeader(headers.ofWatch(position))
                        .setThrough(batch.through())
                        .setKeyspaceCreatedRevision(keyspaceCreated);
        for (KeyEvent event : batch.events()) response.addEvents(events.of(event));
        call.onNext(response.build());
    }

    @Override
    public void end(WatchEnd why) {
        Responses.fail(call, failures.of(why));
    }
}
