package io.quorate.adapter.grpc.access;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;

/**
 * Guards an eventual read, which accepts any state, however old. But a member that has applied nothing has no state,
 * and must not report that there are no keys.
 */
record OfAnyState(ReadAnswer answer) implements ReadAnswer {

    @Override
    public void serve(KeyValueMachine state, Standing standing) {
        if (state.applied().index() == 0) answer.failed(new Failure.NoState());
        else answer.serve(state, standing);
    }

    @Override
    public void failed(Failure failure) {
        answer.failed(failure);
    }
}
