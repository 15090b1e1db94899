package io.quorate.client.internal.loop;

import io.quorate.client.internal.Log;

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
public final class FlowSubscription<T> implements Flow.Subscription {

    /** Where the items come from. Called by one thread at a time, never on the event loop. */
    public interface Source {

        /** Starts the source, just before the subscriber's {@code onSubscribe}. */
        default void begin() {}

        /** The subscriber has taken all items, and has requested more. */
        void more();

        /** The subscriber wants no more. */
        void cancel();
    }

    private final SerialExecutor serial;
    private final Flow.Subscriber<? super T> subscriber;
    private final Source source;
    private final Queue<T> waiting = new ConcurrentLinkedQueue<>();
    private volatile long requested;
    private volatile boolean isOver;
    private boolean isRequesting;
    private Optional<Runnable> lastSignal = Optional.empty();

    public FlowSubscription(
            Executor callbacks, Flow.Subscriber<? super T> subscriber, Source source) {
        this.serial = new SerialExecutor(callbacks);
        this.subscriber = Objects.requireNonNull(subscriber); // rule 1.9
        this.source = source;
    }

    public void begin() {
        serial.execute(() -> {
            source.begin();
            signal(() -> subscriber.onSubscribe(this));
        });
    }

    /** Whether the subscriber has taken all items, and has requested more. */
    public boolean wantsMore() {
        return requested > 0 && waiting.isEmpty();
    }

    /** Queues an item from the source for delivery. */
    public void arrived(T item) {
        waiting.add(item);
        serial.execute(() -> {
            isRequesting = false;
            deliver();
        });
    }

    /** Signals {@code onComplete} once the queued items are delivered. */
    public void completed() {
        serial.execute(() -> endWith(subscriber::onComplete));
    }

    /** Signals {@code onError} once the queued items are delivered. */
    public void failed(Throwable why) {
        serial.execute(() -> endWith(() -> subscriber.onError(why)));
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
        else if (requested > 0) requestMore();
    }

    private void requestMore() {
        if (isRequesting) return;
        isRequesting = true;
        source.more();
    }

    private void finish(Runnable signal) {
        isOver = true;
        signal(signal);
    }

    /** Calls the subscriber. A throw cancels the subscription (Reactive Streams rule 2.13). */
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
        serial.execute(() -> requested(items));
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
        serial.execute(source::cancel);
    }
}
