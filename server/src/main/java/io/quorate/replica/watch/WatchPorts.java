package io.quorate.replica.watch;

/** The interface through which the watch hub requests store reads and turns. */
public interface WatchPorts {

    /**
     * Reads a page off the loop. The result of {@link WatchPageTask#read} comes back as a signal.
     */
    void read(WatchPageTask work);

    /** Requests another turn; {@link WatchSignal.Resume} comes back. */
    void requestTurn();
}
