package io.quorate.replica.api;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;

import java.util.Optional;

/** The callback for a read. The replica calls exactly one of the two methods, once, on its loop. */
public interface ReadCallback {

    /** Reads the state, which is now fresh enough for this read. Must return quickly. */
    void serve(KeyValueMachine state, ReplicaPosition position);

    /** The replica could not serve the read at the required consistency. */
    void failed(Failure failure);

    /**
     * The keys of a linearizable read. It waits while a prepared transaction writes any of them.
     */
    default Optional<KeySpan> keys() {
        return Optional.empty();
    }
}
