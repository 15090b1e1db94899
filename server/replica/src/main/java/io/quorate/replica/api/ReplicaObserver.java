package io.quorate.replica.api;

import io.quorate.core.engine.Event;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.snapshot.SnapshotEvent;

/** Receives a replica's events for logs and metrics. Called on the loop, so it must be quick. */
public interface ReplicaObserver {

    /** The consensus engine reported an event, such as an election. */
    void event(Event event);

    /** A snapshot was taken, sent, received or installed, or one of these steps failed. */
    default void snapshot(SnapshotEvent event) {}

    /** Reports an event of a corruption check: a digest comparison, or a scrub of the store. */
    default void digest(DigestEvent event) {}

    /** A batch of log entries was applied to the state machine. */
    void applied(int entries, long appliedIndex);

    /** The store refused a batch for now. The replica will offer it again. */
    void storeStalled();

    /** The replica refused proposals, or their outcome is unknown. */
    void failed(Failure failure, int requests);

    /** Queued reads have failed, for example after a timeout. */
    default void readsFailed(Failure failure, int reads) {}
}
