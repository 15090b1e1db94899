package io.quorate.replica.read;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;

/** A bounded-staleness read that fell back to the linearizable path, so its staleness is 0. */
record ConfirmedBoundedRead(ReadCallback callback) implements ReadCallback {

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        callback.serve(state, position.withStaleness(0));
    }

    @Override
    public void failed(Failure failure) {
        callback.failed(failure);
    }
}
