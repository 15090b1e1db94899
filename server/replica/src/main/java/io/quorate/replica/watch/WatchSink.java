package io.quorate.replica.watch;

import io.quorate.core.access.Access;
import io.quorate.core.state.KeyValueMachine;

/** Receives the events of one watch. {@code WatchHub} calls it on the replica's event loop. */
public interface WatchSink {

    /**
     * Whether the sink can take a message now. When it becomes ready again, it posts {@link
     * WatchSignal.Ready}.
     */
    boolean isReady();

    /** Authorizes the watch again. Called whenever the group's permissions change. */
    default Access authorize(KeyValueMachine state) {
        return Access.ALLOWED;
    }

    /** Whether the watch stays open while the node has no leader. Asked again each second. */
    default boolean waitsForLeader() {
        return false;
    }

    void send(WatchBatch batch);

    /** The watch has ended. No more events follow. */
    void end(WatchEnd why);
}
