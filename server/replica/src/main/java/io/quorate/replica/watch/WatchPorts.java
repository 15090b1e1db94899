package io.quorate.replica.watch;

/** Lets the watch hub read the store, and ask the event loop to run the hub again. */
public interface WatchPorts {

    /** Runs {@link WatchPageTask#read} off the event loop, and posts its result to the hub. */
    void read(WatchPageTask work);

    /** Makes the event loop run the hub again soon, by posting {@link WatchSignal.Resume}. */
    void requestTurn();
}
