package io.quorate.client;

import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * Hands items to one subscriber by the rules of Reactive Streams: no more than it has requested,
 * one signal after the other, and none after the last. Never calls it on the event loop.
 * Thread-safe.
 *
 * @see <a href="https://github.com/reactive-streams/reactive-streams-jvm">the rules</a>
 */
final class FlowSubscription<T> implements Flow.Subscription {

    /** Where the items come from. Called by one thread at a time, never on the event loop. */
    interface Source {

        /** Begins. */
        void begin();

        /** The subscriber has taken all items, and has requested more. */
        void more();

        /** The subscriber wants no more. */
        void cancel();
    }

    private final InTurn turns;
    private final Flow.Subscriber<? super T> subscriber;
    private final Source source;
    private final Queue<T> waiting = new ConcurrentLinkedQueue<>();
    private volatile long requested;
    private volatile boolean isOver;
    private boolean isAsking;
    private Optional<Runnable> lastSignal = Optional.empty();

    FlowSubscription(Executor callbacks, Flow.Subscriber<? super T> subscriber, Source source) {
        this.turns = new InTurn(callbacks);
        this.subscriber = Objects.requireNonNull(subscriber); // rule 1.9
        this.source = source;
    }

    void begin() {
        turns.execute(
                () -> {
                    source.begin();
                    signal(() -> subscriber.onSubscribe(this));
                });
    }

    /** Whether the subscriber has taken all items, and has requested more. */
    boolean wantsMore() {
        return requested > 0 && waiting.isEmpty();
    }

    /** An item has come. */
    void arrived(T item) {
        waiting.add(item);
        turns.execute(
                () -> {
                    isAsking = false;
                    deliver();
                });
    }

    /** No item comes any more. */
    void completed() {
        turns.execute(() -> endWith(subscriber::onComplete));
    }

    /** No item comes any more, and some may be missing. */
    void failed(KvException why) {
        turns.execute(() -> endWith(() -> subscriber.onError(why)));
    }

    private void endWith(Runnable signal) {
        lastSignal = Optional.of(signal);
        deliver();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only tasks that run in turn write it
    private void deliver() {
        while (!isOver && requested > 0 && !waiting.isEmpty()) {
            requested = requested - 1;
            signal(() -> subscriber.onNext(waiting.peek()));
            waiting.remove();
        }
        if (isOver || !waiting.isEmpty()) return;
        if (lastSignal.isPresent()) finish(lastSignal.get());
        else if (requested > 0) ask();
    }

    private void ask() {
        if (isAsking) return;
        isAsking = true;
        source.more();
    }

    private void finish(Runnable signal) {
        isOver = true;
        signal(signal);
    }

    /** A subscriber that throws has cancelled (rule 2.13). */
    private void signal(Runnable signal) {
        try {
            signal.run();
        } catch (RuntimeException | Error thrown) {
            Log.warn("A subscriber threw an exception, so it gets no more calls", thrown);
            cancel();
        }
    }

    @Override
    public void request(long items) {
        turns.execute(() -> requested(items));
    }

    private void requested(long items) {
        if (isOver) return;
        if (items <= 0) {
            var why = new IllegalArgumentException("rule 3.9: request at least 1, not " + items);
            finish(() -> subscriber.onError(why));
            source.cancel();
            return;
        }
        long sum = requested + items;
        requested = sum < 0 ? Long.MAX_VALUE : sum;
        deliver();
    }

    @Override
    public void cancel() {
        isOver = true;
        turns.execute(source::cancel);
    }
}
