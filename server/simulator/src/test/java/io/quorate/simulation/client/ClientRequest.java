package io.quorate.simulation.client;

import io.quorate.replica.api.ReplicaInput;

/**
 * A client's request to a node.
 *
 * @param <T> the type of the response
 */
public interface ClientRequest<T> {

    /** As the node gets it: the response goes to the attempt. */
    ReplicaInput.Request request(CallAttempt<T> attempt);
}
