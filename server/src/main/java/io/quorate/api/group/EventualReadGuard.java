package io.quorate.api.group;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;

/**
 * Guards an eventual read, which accepts any state, however old. But a member that has applied
 * nothing has no state, and must not report that there are no keys.
 */
record EventualReadGuard(ReadCallback response) implements ReadCallback {

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        if (state.applied().index() == 0) response.failed(new Failure.NoState());
        else response.serve(state, position);
    }

    @Override
    public void failed(Failure failure) {
        response.failed(failure);
    }
}
