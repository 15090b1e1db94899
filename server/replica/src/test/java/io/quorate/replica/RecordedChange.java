package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaPosition;

import java.util.Optional;

/** Records the result of a change of the membership: completed at most once. */
final class RecordedChange implements ChangeCallback {

    private boolean isDone;
    private Optional<Failure> failure = Optional.empty();

    @Override
    public void done(ReplicaPosition position, Optional<NodeId> leader) {
        assertTrue(!isComplete(), "answered twice");
        isDone = true;
    }

    @Override
    public void failed(Failure why) {
        assertTrue(!isComplete(), "answered twice");
        failure = Optional.of(why);
    }

    boolean isComplete() {
        return isDone || failure.isPresent();
    }

    boolean isDone() {
        return isDone;
    }

    Optional<Failure> failure() {
        return failure;
    }
}
