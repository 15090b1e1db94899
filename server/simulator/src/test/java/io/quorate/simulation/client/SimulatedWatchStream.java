package io.quorate.simulation.client;

import io.quorate.client.core.Input;
import io.quorate.client.core.Reason;
import io.quorate.client.core.Sent;
import io.quorate.client.core.WatchInput;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.watch.WatchBatch;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.replica.watch.WatchSignal;
import io.quorate.replica.watch.WatchSink;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Situation;

import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * One stream of a watch: from the connection to its end. What the node sends arrives late but in
 * order; it sends no more than so much that the client has not taken.
 */
final class SimulatedWatchStream implements SimulatedHost.Caller, ReadCallback, WatchSink {

    /** How much may be on its way. */
    private static final int WINDOW = 3;

    /** What a watch asks of a node. */
    record Wish(
            WatchSelector selector, long from, ReplicaInput.ReadLevel level, long progressNanos) {}

    /** Whom the stream tells. */
    interface Owner {

        /** Something has arrived; the stream waits to be told that it was taken. */
        void arrived(SimulatedWatchStream attempt, WatchBatch sending);

        /** The stream has ended. */
        void ended(SimulatedWatchStream attempt, WatchInput<KeyEvent> input);
    }

    private final ClientLink link;
    private final Wish request;
    private final Owner owner;
    private final TreeMap<Long, Runnable> early = new TreeMap<>();
    private Sent sent;
    private boolean isOver;
    private boolean isGivenUp;
    private int life;
    private int unread;
    private long sendings;
    private long arrivals;
    private GroupId log = GroupId.FIRST;
    private Optional<Long> watch = Optional.empty();

    SimulatedWatchStream(ClientLink link, Wish request, Owner owner) {
        this.link = link;
        this.request = request;
        this.owner = owner;
        sent = link.isConnected() ? Sent.MAYBE : Sent.NEVER;
    }

    Sent sent() {
        return sent;
    }

    private SimulatedHost host() {
        return link.host();
    }

    void begin() {
        if (sent == Sent.MAYBE) link.toNode(this::arrive, this::connectionClosed);
        else link.connect(this::connected, this::refused);
    }

    private void connected() {
        if (isOver) return;
        sent = Sent.MAYBE;
        link.toNode(this::arrive, this::connectionClosed);
    }

    private void refused() {
        end(new WatchInput.Broken<>("connection refused"));
    }

    private void arrive() {
        life = host().life();
        if (isGivenUp) return;
        if (!host().request(link.group(), this, this::request)) connectionClosed();
    }

    private ReplicaInput.Request request() {
        if (request.from() == 0) return new ReplicaInput.Read(request.level(), this);
        if (request.from() == 1)
            return new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, this);
        return new ReplicaInput.ReadAtLeast(request.from() - 1, this);
    }

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition standing) {
        host().crashPoint();
        if (isGivenUp) return;
        log = link.replica().orElseThrow().log();
        var hub = link.replica().orElseThrow().watches();
        watch = hub.open(request.selector(), request.from(), request.progressNanos(), this);
    }

    @Override
    public void failed(Failure failure) {
        if (failure instanceof Failure.OutcomeUnknown) throw new AssertionError("a read is known");
        var refused = (Input.Refused) WireFailures.of(failure);
        back(() -> end(new WatchInput.Refused<>(refused.reason(), failure.toString())));
    }

    @Override
    public boolean isReady() {
        return unread < WINDOW;
    }

    @Override
    public void send(WatchBatch sending) {
        host().crashPoint();
        unread++;
        back(() -> {
            if (!isOver) owner.arrived(this, sending);
        });
    }

    @Override
    public void end(WatchEnd why) {
        host().forget(this);
        Reason reason =
                switch (why) {
                    case WatchEnd.Compacted _ -> Reason.COMPACTED;
                    case WatchEnd.KeyspaceDeleted() -> Reason.KEYSPACE_NOT_FOUND;
                    case WatchEnd.NoLeader() -> Reason.NO_LEADER;
                    case WatchEnd.TooMany() -> Reason.OVERLOADED;
                    case WatchEnd.Corrupt() -> Reason.STATE_UNSOUND;
                    case WatchEnd.Stopping() -> Reason.SHUTTING_DOWN;
                    case WatchEnd.Forbidden _ -> throw new AssertionError("anonymous meets " + why);
                };
        if (reason == Reason.NO_LEADER) link.hit(Situation.WATCH_SENT_ELSEWHERE);
        back(() -> end(new WatchInput.Refused<>(reason, why.toString())));
    }

    private void back(Runnable what) {
        long number = sendings++;
        link.toClient(() -> inOrder(number, what), this::connectionClosed);
    }

    private void inOrder(long number, Runnable what) {
        early.put(number, what);
        while (!early.isEmpty() && early.firstKey() == arrivals) {
            arrivals++;
            early.pollFirstEntry().getValue().run();
        }
    }

    /** The client has taken one sending. */
    void taken() {
        if (isOver) return;
        link.toNode(
                () -> {
                    unread--;
                    signal(WatchSignal.Ready::new);
                },
                this::connectionClosed);
    }

    private void signal(LongFunction<WatchSignal> what) {
        if (!host().isUp() || host().life() != life || watch.isEmpty()) return;
        host().process()
                .orElseThrow()
                .post(log, new ReplicaInput.FromWatch(what.apply(watch.get())));
    }

    private void end(WatchInput<KeyEvent> input) {
        if (isOver) return;
        isOver = true;
        owner.ended(this, input);
    }

    @Override
    public void connectionClosed() {
        link.closed();
        if (isOver) return;
        link.inAMoment(() -> end(new WatchInput.Broken<>("connection reset")));
    }

    /** The client gives it up; the node learns of it. */
    void abandon() {
        if (isOver) return;
        host().forget(this);
        if (sent == Sent.MAYBE) {
            link.toNode(
                    () -> {
                        isGivenUp = true;
                        signal(WatchSignal.Closed::new);
                    },
                    () -> {});
        }
        end(new WatchInput.Broken<>("given up by the caller"));
    }
}
