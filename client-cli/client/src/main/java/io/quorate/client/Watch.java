package io.quorate.client;

import io.quorate.client.internal.route.RoutedCall;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A stream of the changes to some keys, in revision order. Across partitions, that order holds
 * within each partition. If a connection or a member fails, the watch continues at another member.
 * No change is missed, repeated or reordered. The watch buffers a few MiB of updates until the
 * caller takes them. When the buffer is full, the member pauses only this watch. Use it from one
 * thread; any thread may call {@link #close}.
 */
public final class Watch implements AutoCloseable {

    private sealed interface Signal {
        record Update(WatchUpdate update) implements Signal {}

        /** An update across partitions, which comes with a token. */
        record Merged(BufferedWatch.Queued next) implements Signal {}

        record End(KvException why) implements Signal {}
    }

    private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
    private final CountDownLatch hasBegun = new CountDownLatch(1);
    private final BufferedWatch watch =
            new BufferedWatch(next -> add(signalOf(next)), why -> add(new Signal.End(why)));
    private Optional<KvException> end = Optional.empty();

    Watch begin(Function<WatchCall.Sink, RoutedCall<WatchCall>> maker) {
        watch.begin(maker);
        return this;
    }

    private static Signal signalOf(BufferedWatch.Queued next) {
        return next.token().isEmpty() ? new Signal.Update(next.update()) : new Signal.Merged(next);
    }

    private void add(Signal signal) {
        signals.add(signal);
        hasBegun.countDown();
    }

    /** Waits until the watch is established or has ended. Once established, it misses no change. */
    void awaitBegin() {
        CallFutures.uninterruptibly(
                () -> {
                    hasBegun.await();
                    return this;
                },
                this::close);
    }

    /**
     * Waits for the next update. Interrupting the thread closes the watch.
     *
     * @throws KvException if the watch has ended; its message says why. CANCELLED: the caller
     *     closed it
     */
    public WatchUpdate next() {
        if (end.isPresent()) throw end.get().thrownHere();
        return taken(CallFutures.uninterruptibly(signals::take, this::close));
    }

    /**
     * Waits for the next update. Returns empty if none comes within the timeout.
     *
     * @throws KvException in the same cases as {@link #next}
     */
    public Optional<WatchUpdate> poll(Duration timeout) {
        if (end.isPresent()) throw end.get().thrownHere();
        long nanos = TimeUnit.NANOSECONDS.convert(timeout);
        CallFutures.Wait<Optional<Signal>> wait =
                () -> Optional.ofNullable(signals.poll(nanos, TimeUnit.NANOSECONDS));
        return CallFutures.uninterruptibly(wait, this::close).map(this::taken);
    }

    private WatchUpdate taken(Signal signal) {
        if (signal instanceof Signal.End ended) {
            end = Optional.of(ended.why());
            throw ended.why().thrownHere();
        }
        WatchUpdate update =
                signal instanceof Signal.Merged merged
                        ? watch.show(merged.next())
                        : ((Signal.Update) signal).update();
        watch.taken(update);
        return update;
    }

    /**
     * For a watch across partitions: the token after the last update that the caller has taken.
     * {@link KvClient#resumeWatch} goes on from it. Empty for other watches, which go on from a
     * revision.
     */
    public Optional<Token> token() {
        return watch.token();
    }

    /** Ends the watch. The caller can still take the updates that have already arrived. */
    @Override
    public void close() {
        watch.cancel();
    }
}
