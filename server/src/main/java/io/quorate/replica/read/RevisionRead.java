package io.quorate.replica.read;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;

/** A read at an already applied revision. It fails if this node has compacted that revision. */
record RevisionRead(long revision, ReadCallback callback) implements ReadCallback {

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        long first = Math.max(state.compactedRevision(), state.jumps().readableFrom(revision));
        if (revision >= first) callback.serve(state, position);
        else callback.failed(new Failure.Compacted(revision, first));
    }

    @Override
    public void failed(Failure failure) {
        callback.failed(failure);
    }
}
