package io.quorate.client;

import io.quorate.client.internal.route.RoutedCall;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A watch whose updates are queued until the user's code takes them. The watch pauses its stream
 * while too many bytes are queued. Thread-safe.
 */
final class BufferedWatch implements WatchCall.Sink {

    /** An update and, across partitions, the token that follows it. */
    record Queued(WatchUpdate update, Optional<Supplier<Token>> token) {}

    /** How many bytes may wait before the watch stops asking for more. */
    private static final long BYTES_MAX = 4L << 20;

    private final Consumer<Queued> onUpdate;
    private final Consumer<KvException> onEnd;
    private volatile Optional<Supplier<Token>> token = Optional.empty();
    private final AtomicLong bytes = new AtomicLong();
    private volatile RoutedCall<WatchCall> call;

    /**
     * Creates a watch. {@code onUpdate} and {@code onEnd} are called on the event loop, and queue
     * their argument for the user's code.
     */
    BufferedWatch(Consumer<Queued> onUpdate, Consumer<KvException> onEnd) {
        this.onUpdate = onUpdate;
        this.onEnd = onEnd;
    }

    void begin(Function<WatchCall.Sink, RoutedCall<WatchCall>> maker) {
        call = maker.apply(this);
        call.begin();
    }

    @Override
    public void updated(WatchUpdate update) {
        queue(new Queued(update, Optional.empty()));
    }

    @Override
    public void updated(WatchUpdate update, Supplier<Token> after) {
        queue(new Queued(update, Optional.of(after)));
    }

    private void queue(Queued next) {
        bytes.addAndGet(next.update().bytes());
        onUpdate.accept(next);
    }

    /** Returns an update for the user's code. From now on, {@link #token} covers it. */
    WatchUpdate show(Queued next) {
        token = next.token();
        return next.update();
    }

    Optional<Token> token() {
        return token.map(Supplier::get);
    }

    @Override
    public boolean hasCapacity() {
        return bytes.get() < BYTES_MAX;
    }

    @Override
    public void ended(KvException why) {
        onEnd.accept(why);
    }

    /** Notes that the user has taken an update, and resumes the stream if there is room again. */
    void taken(WatchUpdate update) {
        long left = bytes.addAndGet(-update.bytes());
        boolean hasRoomAgain = left < BYTES_MAX && left + update.bytes() >= BYTES_MAX;
        if (hasRoomAgain) call.onCurrentLeg(WatchCall::resume);
    }

    void cancel() {
        call.cancelFromOutside();
    }
}
