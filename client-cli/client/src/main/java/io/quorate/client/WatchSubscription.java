package io.quorate.client;

/** A watch that passes its updates to a listener. Thread-safe. */
public final class WatchSubscription implements AutoCloseable {

    private final WatchListener listener;
    private final ListenerDispatcher dispatcher;
    private final WatchBacklog backlog = new WatchBacklog();
    private volatile RoutedCall<WatchCall> call;

    WatchSubscription(ClientContext core, WatchListener listener) {

        this.listener = listener;
        this.dispatcher = new ListenerDispatcher(core.callbacks(), listener::ended, this::close);
    }

    WatchCall.Sink sink() {
        return new WatchCall.Sink() {
            @Override
            public void updated(WatchUpdate update) {
                backlog.add(update);
                dispatcher.dispatch(() -> deliver(update));
            }

            @Override
            public boolean hasCapacity() {
                return backlog.hasCapacity();
            }

            @Override
            public void ended(KvException why) {
                dispatcher.end(why);
            }
        };
    }

    private void deliver(WatchUpdate update) {
        listener.updated(update);
        if (backlog.remove(update)) call.onCurrentLeg(WatchCall::resume);
    }

    void begin(RoutedCall<WatchCall> begun) {
        call = begun;
        begun.begin();
    }

    /** Ends the watch, and calls {@link WatchListener#ended}. */
    @Override
    public void close() {
        call.cancelFromOutside();
    }
}
