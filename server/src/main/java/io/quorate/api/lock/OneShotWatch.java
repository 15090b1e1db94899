package io.quorate.api.lock;

import io.grpc.StatusRuntimeException;
import io.quorate.api.group.GroupContext;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.watch.WatchBatch;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchSignal;
import io.quorate.replica.watch.WatchSink;

import java.util.Optional;

/** A watch that ends after the first change of its keys. Runs on the event loop. */
final class OneShotWatch implements ReadCallback, WatchSink {

    /**
     * Receives the result, on the event loop. Exactly one of {@link #changed}, {@link #compacted}
     * and {@link #failed} is called, unless the wait is canceled.
     */
    interface Listener {

        /** Whether this listener is waiting for the given change. */
        default boolean matches(KeyEvent event) {
            return true;
        }

        /** Called when a watched key has changed, and {@link #matches} is true for the change. */
        void changed();

        /**
         * Called when watched keys have changed, but the listener is not waiting for any of those
         * changes ({@link #matches} is false). The watch stays open, and its idle timer restarts.
         *
         * @param through the revision up to which the watch has now seen all changes
         */
        default void othersChanged(long through) {}

        /** A compaction has removed revisions that the watch has not seen yet. */
        void compacted();

        /** The watch could not begin, or was ended. */
        void failed(StatusRuntimeException why);

        /**
         * Called when no watched key has changed for the idle interval. The watch stays open,
         * unless the listener cancels it.
         */
        default void idle() {}
    }

    private final GroupContext group;
    private final WatchHub hub;
    private final WatchSelector filter;
    private final long from;
    private final long idleNanos;
    private final Listener listener;
    private Optional<Long> watch = Optional.empty();
    private boolean isFirstBatch = true;
    private boolean isOver;

    /**
     * Creates a watch, which starts when {@link #begin} is called.
     *
     * @param from the first revision to watch. This node must have applied revision {@code from -
     *     1}.
     * @param idleNanos how often to call {@link Listener#idle} while no watched key changes
     */
    OneShotWatch(
            LocksService service,
            WatchSelector filter,
            long from,
            long idleNanos,
            Listener listener) {
        this.group = service.group();
        this.hub = service.hub();
        this.filter = filter;
        this.from = from;
        this.idleNanos = idleNanos;
        this.listener = listener;
    }

    /** Begins to wait. Any thread may call this. */
    void begin() {
        group.mailbox().post(new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, this));
    }

    void cancel() {
        isOver = true;
        if (watch.isEmpty()) return;
        group.mailbox().post(new ReplicaInput.FromWatch(new WatchSignal.Closed(watch.get())));
    }

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        if (!isOver) watch = hub.open(filter, from, idleNanos, this);
    }

    @Override
    public void failed(Failure failure) {
        if (!isOver) listener.failed(group.failures().of(failure));
    }

    @Override
    public boolean isReady() {
        return true;
    }

    /**
     * Handles a batch of events. The first batch confirms that the watch is open. A later batch
     * without events means that no watched key has changed for {@code idleNanos}.
     */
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
        if (why instanceof WatchEnd.Compacted) listener.compacted();
        else listener.failed(group.failures().of(why));
    }
}
