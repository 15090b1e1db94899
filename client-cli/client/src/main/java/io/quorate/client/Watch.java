package io.quorate.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The changes of some keys, one revision after the other. If a connection or a member fails, the
 * watch continues at another member and misses, repeats or reorders nothing. It buffers a few MiB
 * of updates until the caller takes them. When the buffer is full, the member pauses this watch,
 * and no other. For one thread; {@link #close} may be called from any.
 */
public final class Watch implements AutoCloseable {

    private sealed interface Signal {
        record Update(WatchUpdate update) implements Signal {}

        record End(KvException why) implements Signal {}
    }

    private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
    private final WatchBacklog backlog = new WatchBacklog();
    private final CountDownLatch hasBegun = new CountDownLatch(1);

    private RoutedCall<WatchCall> call;
    private Optional<KvException> end = Optional.empty();

    WatchCall.Sink sink() {
        return new WatchCall.Sink() {
            @Override
            public void updated(WatchUpdate update) {
                backlog.add(update);
                signals.add(new Signal.Update(update));
                hasBegun.countDown();
            }

            @Override
            public boolean hasCapacity() {
                return backlog.hasCapacity();
            }

            @Override
            public void ended(KvException why) {
                signals.add(new Signal.End(why));
                hasBegun.countDown();
            }
        };
    }

    void begin(RoutedCall<WatchCall> begun) {
        call = begun;
        begun.begin();
    }

    /** Waits until the watch is established, so that it misses no later change, or has ended. */
    void awaitBegin() {
        CallFutures.uninterruptibly(
                () -> {
                    hasBegun.await();
                    return this;
                },
                call::cancelFromOutside);
    }

    /**
     * Waits for the next update. Interrupting the thread closes the watch.
     *
     * @throws KvException if the watch has ended; its message says why. CANCELLED: the caller
     *     closed it
     */
    public WatchUpdate next() {
        if (end.isPresent()) throw end.get().thrownHere();
        return taken(CallFutures.uninterruptibly(signals::take, call::cancelFromOutside));
    }

    /**
     * The next update, if it comes within a time.
     *
     * @throws KvException as {@link #next}
     */
    public Optional<WatchUpdate> poll(Duration timeout) {
        if (end.isPresent()) throw end.get().thrownHere();
        Optional<Signal> signal =
                CallFutures.uninterruptibly(
                        () ->
                                Optional.ofNullable(
                                        signals.poll(
                                                TimeUnit.NANOSECONDS.convert(timeout),
                                                TimeUnit.NANOSECONDS)),
                        call::cancelFromOutside);
        return signal.map(this::taken);
    }

    private WatchUpdate taken(Signal signal) {
        if (signal instanceof Signal.End ended) {
            end = Optional.of(ended.why());
            throw ended.why().thrownHere();
        }
        WatchUpdate update = ((Signal.Update) signal).update();
        if (backlog.remove(update)) call.onCurrentLeg(WatchCall::resume);
        return update;
    }

    /** Ends the watch. The caller can still take the updates that have already arrived. */
    @Override
    public void close() {
        call.cancelFromOutside();
    }
}
