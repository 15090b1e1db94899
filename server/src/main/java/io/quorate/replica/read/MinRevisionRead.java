package io.quorate.replica.read;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;

/**
 * A read that requires a minimum revision. If this node has not applied it, the read waits like a
 * linearizable one. After that wait, the revision is either applied or does not exist yet.
 */
record MinRevisionRead(long revision, ReadCallback callback) implements ReadCallback {

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        if (position.revision() >= revision) {
            callback.serve(state, position);
        } else {
            callback.failed(new Failure.FutureRevision(revision, position.revision()));
        }
    }

    @Override
    public void failed(Failure failure) {
        callback.failed(failure);
    }
}
