package io.quorate.client;

/** A watch that passes its updates to a listener. Thread-safe. */
public final class WatchSubscription implements AutoCloseable {

    private final WatchListener listener;
    private final Teller teller;
    private final Backlog backlog = new Backlog();
    private volatile Routed<WatchCall> call;

    WatchSubscription(Core core, WatchListener listener) {

        this.listener = listener;
        this.teller = new Teller(core.callbacks(), listener::ended, this::close);
    }

    WatchCall.Sink sink() {
        return new WatchCall.Sink() {
            @Override
            public void updated(WatchUpdate update) {
                backlog.add(update);
                teller.tell(() -> show(update));
            }

            @Override
            public boolean hasRoom() {
                return backlog.hasRoom();
            }

            @Override
            public void ended(KvException why) {
                teller.end(why);
            }
        };
    }

    private void show(WatchUpdate update) {
        listener.updated(update);
        if (backlog.makesRoom(update)) call.tell(WatchCall::roomMayBe);
    }

    void begin(Routed<WatchCall> begun) {
        call = begun;
        begun.begin();
    }

    /** Ends the watch, and calls {@link WatchListener#ended}. */
    @Override
    public void close() {
        call.cancelFromOutside();
    }
}
