package io.quorate.replica.watch;

/** The ports through which a hub uses the outside world. */
public interface WatchPorts {

    /** Reads a page off the loop. The result of {@link PageWork#read} comes back as a signal. */
    void read(PageWork work);

    /** Requests another turn; {@link WatchSignal.GoOn} comes back. */
    void goOn();
}
