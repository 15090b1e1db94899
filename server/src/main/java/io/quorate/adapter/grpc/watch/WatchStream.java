package io.quorate.adapter.grpc.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.adapter.grpc.access.KeyspaceNames;
import io.quorate.adapter.grpc.access.ReadLevel;
import io.quorate.adapter.grpc.call.Asker;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.memory.AnswerRoom;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.command.Keyspace;
import io.quorate.core.session.Floor;
import io.quorate.core.state.Interest;
import io.quorate.core.state.KeyEvent;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;
import io.quorate.replica.watch.Sending;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchSignal;
import io.quorate.replica.watch.WatchSink;
import io.quorate.v1.WatchResponse;

import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongFunction;

/**
 * Connects one watch to its client. A read opens it, so that the node has applied the revision at
 * which it begins. The hub then sends as much as the stream accepts. On the loop.
 */
final class WatchStream implements WatchSink {

    /** The stream accepts nothing while this many bytes wait for the client. */
    private static final int WAITING_BYTES_MAX = 16 << 10;

    private final ServerCallStreamObserver<WatchResponse> call;
    private final Arrivals arrivals;
    private final Headers headers;
    private final Failures failures;
    private final WatchHub hub;
    private final IntFunction<Interest> interest;
    private final long from;
    private final long progressNanos;
    private final AnswerRoom answers;
    private final WireEvents events;
    private Optional<Long> watch = Optional.empty();
    private long epoch;
    private String keyspaceName = "";
    private long keyspaceCreated;

    WatchStream(
            ServerCallStreamObserver<WatchResponse> call,
            Arrivals arrivals,
            Headers headers,
            Failures failures,
            WatchHub hub,
            IntFunction<Interest> interest,
            long from,
            long progressNanos,
            AnswerRoom answers,
            WireEvents events) {
        this.call = call;
        this.arrivals = arrivals;
        this.headers = headers;
        this.failures = failures;
        this.hub = hub;
        this.interest = interest;
        this.from = from;
        this.progressNanos = progressNanos;
        this.answers = answers;
        this.events = events;
    }

    /**
     * Opens the watch at its first revision, or at the current one as the consistency level defines
     * it.
     */
    void begin(ReadLevel now, String keyspace, KeyspaceNames names) {
        keyspaceName = keyspace;
        call.setOnReadyThreshold(WAITING_BYTES_MAX);
        call.setOnReadyHandler(() -> signal(WatchSignal.Ready::new));
        call.setOnCancelHandler(() -> signal(WatchSignal.Closed::new));
        names.read(answer -> opening(now, answer), keyspace, Asker.of(call, failures), this::open);
    }

    /**
     * The read that opens the watch. A node that has not applied the first revision yet waits until
     * it has, or until it learns that the revision does not exist.
     */
    private Arrival.Request opening(ReadLevel now, ReadAnswer answer) {
        if (from == 0) return now.read(answer);
        if (from == 1) return ReadLevel.EVENTUAL.read(answer);
        return new Arrival.ReadSince(from - 1, answer);
    }

    private void signal(LongFunction<WatchSignal> what) {
        watch.ifPresent(id -> arrivals.post(new Arrival.OfWatch(what.apply(id))));
    }

    private void open(KeyValueMachine state, Standing standing, int keyspace) {
        epoch = standing.epoch();
        // The revision of a creation is one of group 1. Any other group ends with its keyspace.
        if (failures.group().isFirst()) {
            keyspaceCreated =
                    state.keyspaces().named(keyspaceName).map(Keyspace::createdRevision).orElse(0L);
        }
        if (call.isCancelled()) return;
        watch = hub.open(interest.apply(keyspace), from, progressNanos, this);
    }

    @Override
    public boolean isReady() {
        if (!call.isReady()) return false;
        if (answers.hasRoom()) return true;
        answers.whenRoom(() -> signal(WatchSignal.Ready::new));
        return false;
    }

    @Override
    public void send(Sending sending) {
        if (call.isCancelled()) return;
        var standing = new Standing(sending.term(), new Floor(epoch, sending.revision()));
        var response =
                WatchResponse.newBuilder()
                        .setHeader(headers.ofWatch(standing))
                        .setThrough(sending.through())
                        .setKeyspaceCreatedRevision(keyspaceCreated);
        for (KeyEvent event : sending.events()) response.addEvents(events.of(event));
        call.onNext(response.build());
    }

    @Override
    public void end(WatchEnd why) {
        Answers.fail(call, failures.of(why));
    }
}
