package io.quorate.simulation;

import io.quorate.replica.Arrival;

/**
 * A client's request to a node.
 *
 * @param <T> the type of the response
 */
interface Question<T> {

    /** As the node gets it: the response goes to the attempt. */
    Arrival.Request request(Attempt<T> attempt);
}
