package io.quorate.replica.api;

/** The queue through which adapters pass inputs to a replica. Safe to call from any thread. */
public interface ReplicaMailbox {

    /**
     * Queues an input for the next turn. That turn refuses client requests beyond the replica's
     * limit.
     */
    void post(ReplicaInput input);

    /** The replica's status after a recent turn. */
    ReplicaStatus status();
}
