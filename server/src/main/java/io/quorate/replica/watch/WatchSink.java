package io.quorate.replica.watch;

/** Receives the events of one watch. The hub calls it on the replica's loop. */
public interface WatchSink {

    /**
     * Whether the sink can take a message now. When it becomes ready again, it posts {@link
     * WatchSignal.Ready}.
     */
    boolean isReady();

    /** Takes the next events. */
    void send(WatchBatch batch);

    /** The watch has ended. No more events follow. */
    void end(WatchEnd why);
}
