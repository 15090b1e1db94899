package io.quorate.api.lock;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.watch.WatchBatch;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchSignal;
import io.quorate.replica.watch.WatchSink;

import java.util.Optional;

/** Uses a watch to wait for one change of some keys, then ends it. Runs on the event loop. */
final class OneShotWatch implements ReadCallback, WatchSink {

    /**
     * Receives the result. One of {@link #changed}, {@link #ended} and {@link #failed} is called,
     * once, on the event loop.
     */
    interface Listener {

        /** Whether a change is one that the caller waits for. */
        default boolean matches(KeyEvent event) {
            return true;
        }

        /** A matching change was made. */
        void changed();

        /** Other changes were made, up to a revision. The wait goes on, and its timer restarts. */
        default void othersChanged(long through) {}

        /** The watch was ended before a matching change. */
        void ended(WatchEnd why);

        /** The wait could not begin. */
        void failed(Failure why);

        /** No change was made for some time. The wait goes on unless it is {@link #cancel}led. */
        void idle();
    }

    private final ReplicaMailbox mailbox;
    private final WatchHub hub;
    private final WatchSelector filter;
    private final long from;
    private final long idleNanos;
    private final Listener listener;
    private Optional<Long> watch = Optional.empty();
    private boolean isFirstBatch = true;
    private boolean isOver;

    /**
     * @param from the first revision that counts; this node has applied the one before it
     * @param idleNanos how often to call {@link Listener#idle}
     */
    OneShotWatch(
            LockContext context,
            WatchSelector filter,
            long from,
            long idleNanos,
            Listener listener) {
        this.mailbox = context.group().mailbox();
        this.hub = context.hub();
        this.filter = filter;
        this.from = from;
        this.idleNanos = idleNanos;
        this.listener = listener;
    }

    /** Begins to wait. Any thread may call this. */
    void begin() {
        mailbox.post(new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, this));
    }

    /** Ends the wait, because nobody needs it any more. */
    void cancel() {
        isOver = true;
        watch.ifPresent(id -> mailbox.post(new ReplicaInput.FromWatch(new WatchSignal.Closed(id))));
    }

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        if (!isOver) watch = hub.open(filter, from, idleNanos, this);
    }

    @Override
    public void failed(Failure failure) {
        if (!isOver) listener.failed(failure);
    }

    @Override
    public boolean isReady() {
        return true;
    }

    /** Handles a batch. The first confirms the watch; a later empty one means it is idle. */
    @Override
    public void send(WatchBatch batch) {
        boolean isOpening = isFirstBatch;
        isFirstBatch = false;
        if (isOver) return;
        if (batch.events().stream().anyMatch(listener::matches)) {
            cancel();
            listener.changed();
        } else if (!batch.events().isEmpty()) {
            listener.othersChanged(batch.through());
        } else if (!isOpening) {
            listener.idle();
        }
    }

    @Override
    public void end(WatchEnd why) {
        if (isOver) return;
        isOver = true;
        listener.ended(why);
    }
}
