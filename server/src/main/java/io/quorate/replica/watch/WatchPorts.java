package io.quorate.replica.watch;

/** The interface through which the watch hub requests store reads and turns. */
public interface WatchPorts {

    /** Runs {@link WatchPageTask#read} off the event loop, and posts its result to the hub. */
    void read(WatchPageTask work);

    /** Makes the event loop run the hub again soon, by posting {@link WatchSignal.Resume}. */
    void requestTurn();
}
