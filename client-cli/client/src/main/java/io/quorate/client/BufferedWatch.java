package io.quorate.client;

import io.quorate.client.internal.route.RoutedCall;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A watch whose updates are queued until the user's code takes them. The watch pauses its stream
 * while too many bytes are queued. Thread-safe.
 */
final class BufferedWatch implements WatchCall.Sink {

    /** How many bytes may wait before the watch stops asking for more. */
    private static final long BYTES_MAX = 4L << 20;

    private final Consumer<WatchUpdate> onUpdate;
    private final Consumer<KvException> onEnd;
    private final AtomicLong bytes = new AtomicLong();
    private volatile RoutedCall<WatchCall> call;

    /**
     * Creates a watch. {@code onUpdate} and {@code onEnd} are called on the event loop, and queue
     * their argument for the user's code.
     */
    BufferedWatch(Consumer<WatchUpdate> onUpdate, Consumer<KvException> onEnd) {
        this.onUpdate = onUpdate;
        this.onEnd = onEnd;
    }

    void begin(Function<WatchCall.Sink, RoutedCall<WatchCall>> maker) {
        call = maker.apply(this);
        call.begin();
    }

    @Override
    public void updated(WatchUpdate update) {
        bytes.addAndGet(update.bytes());
        onUpdate.accept(update);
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
