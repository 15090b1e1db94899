package io.quorate.adapter.grpc.lock;

import io.quorate.core.state.Interest;
import io.quorate.core.state.KeyEvent;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;
import io.quorate.replica.watch.Sending;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchSignal;
import io.quorate.replica.watch.WatchSink;

import java.util.Optional;

/** Waits for one change of some keys with a watch, and then ends the watch. On the loop. */
final class NextChange implements ReadAnswer, WatchSink {

    /**
     * The caller. One of {@link #changed}, {@link #ended} and {@link #failed} is called, once, on
     * the loop.
     */
    interface Waiter {

        /** Whether a change is one that the caller waits for. */
        default boolean counts(KeyEvent event) {
            return true;
        }

        /** Such a change was made. */
        void changed();

        /**
         * Other changes were made, up to a revision. The wait goes on, and its timer restarts.
         */
        default void othersChanged(long through) {}

        /** The wait had to end here. */
        void ended(WatchEnd why);

        /** The wait could not begin. */
        void failed(Failure why);

        /** No change was made for some time. The wait goes on unless it is {@link #cancel}led. */
        void nothing();
    }

    private final Arrivals arrivals;
    private final WatchHub hub;
    private final Interest interest;
    private final long from;
    private final long patienceNanos;
    private final Waiter waiter;
    private Optional<Long> watch = Optional.empty();
    private boolean isFirstSending = true;
    private boolean isOver;

    /**
     * @param from the first revision that counts; this node has applied the one before it
     * @param patienceNanos how often to call {@link Waiter#nothing}
     */
    NextChange(
            Arrivals arrivals,
            WatchHub hub,
            Interest interest,
            long from,
            long patienceNanos,
            Waiter waiter) {
        this.arrivals = arrivals;
        this.hub = hub;
        this.interest = interest;
        this.from = from;
        this.patienceNanos = patienceNanos;
        this.waiter = waiter;
    }

    /** Begins to wait. Any thread may call this. */
    void begin() {
        arrivals.post(new Arrival.Read(Arrival.Level.EVENTUAL, this));
    }

    /** Ends the wait, because nobody needs it any more. */
    void cancel() {
        isOver = true;
        watch.ifPresent(id -> arrivals.post(new Arrival.OfWatch(new WatchSignal.Closed(id))));
    }

    @Override
    public void serve(KeyValueMachine state, Standing standing) {
        if (!isOver) watch = hub.open(interest, from, patienceNanos, this);
    }

    @Override
    public void failed(Failure failure) {
        if (!isOver) waiter.failed(failure);
    }

    @Override
    public boolean isReady() {
        return true;
    }

    /**
     * The first response says that the watch is open. Later ones without events say that time has
     * passed.
     */
    @Override
    public void send(Sending sending) {
        boolean isOpening = isFirstSending;
        isFirstSending = false;
        if (isOver) return;
        if (sending.events().stream().anyMatch(waiter::counts)) {
            cancel();
            waiter.changed();
        } else if (!sending.events().isEmpty()) {
            waiter.othersChanged(sending.through());
        } else if (!isOpening) {
            waiter.nothing();
        }
    }

    @Override
    public void end(WatchEnd why) {
        if (isOver) return;
        isOver = true;
        waiter.ended(why);
    }
}
