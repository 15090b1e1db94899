package io.quorate.client;

/** A watch that passes its updates to a listener. Thread-safe. */
public final class WatchSubscription implements AutoCloseable {

    private final WatchListener listener;
    private final BufferedWatch watch;

    WatchSubscription(KvClient client, WatchQuery query, WatchListener listener) {
        this.listener = listener;
        var dispatcher =
                new ListenerDispatcher(client.core.loop.callbacks, listener::ended, this::close);
        watch =
                new BufferedWatch(
                        next -> dispatcher.dispatch(() -> deliver(next)), dispatcher::end);
        watch.begin(sink -> WatchCall.of(client, query, sink));
    }

    private void deliver(WatchUpdate update) {
        listener.updated(update);
        watch.taken(update);
    }

    /** Ends the watch, and calls {@link WatchListener#ended}. */
    @Override
    public void close() {
        watch.cancel();
    }
}
