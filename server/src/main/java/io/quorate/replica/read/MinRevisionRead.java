package io.quorate.replica.read;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;

/**
 * A read for which this node must have applied a revision. If it has not, the read waits like a
 * linearizable one. When everything is applied that was committed when the read arrived, the
 * revision is either applied or does not exist yet.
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
