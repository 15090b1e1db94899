package io.quorate.replica.api;

import io.quorate.core.engine.Event;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.snapshot.SnapshotEvent;

/**
 * Receives a replica's events for logs and metrics. The replica calls it on its loop, so every
 * method must return quickly.
 */
public interface ReplicaObserver {

    /** The engine reported an event. */
    void event(Event event);

    /** A snapshot was taken, sent, or put in place. */
    default void snapshot(SnapshotEvent event) {}

    /** A comparison or a scrub of states reported an event. */
    default void digest(DigestEvent event) {}

    /** A batch was applied. */
    void applied(int entries, long appliedIndex);

    /** The store refused a batch for now. The replica will offer it again. */
    void storeStalled();

    /** The replica refused proposals, or their outcome is unknown. */
    void failed(Failure failure, int requests);

    /** Reads that had to wait have failed. */
    default void readsFailed(Failure failure, int reads) {}
}
