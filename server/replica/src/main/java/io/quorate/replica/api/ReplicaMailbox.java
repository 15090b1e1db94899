package io.quorate.replica.api;

/** The queue through which adapters pass inputs to a replica. Safe to call from any thread. */
public interface ReplicaMailbox {

    /** Queues an input for the replica. Client requests beyond the node's limit are refused. */
    void post(ReplicaInput input);

    /** The replica's status as of a recent event loop iteration. */
    ReplicaStatus status();
}
