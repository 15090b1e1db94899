package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.command.Outcome;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;

import java.util.Optional;

/** Records the result of a write: completed at most once. */
final class RecordedWrite implements WriteCallback {

    private Optional<Outcome> outcome = Optional.empty();
    private Optional<Failure> failure = Optional.empty();
    private Optional<RecordedWrite> before = Optional.empty();
    private long revision;

    @Override
    public void done(Outcome result, ReplicaPosition position) {
        assertTrue(!isComplete(), "answered twice");
        outcome = Optional.of(result);
        revision = position.revision();
    }

    /** The state's revision in the response. */
    long revision() {
        return revision;
    }

    @Override
    public void failed(Failure result) {
        assertTrue(!isComplete(), "answered twice");
        failure = Optional.of(result);
    }

    /** It must take effect after another write, or not at all. */
    RecordedWrite after(RecordedWrite other) {
        before = Optional.of(other);
        return this;
    }

    @Override
    public Object order() {
        return before.map(RecordedWrite::order).orElse(this);
    }

    @Override
    public boolean mayPropose() {
        return before.flatMap(RecordedWrite::failure).isEmpty();
    }

    boolean isComplete() {
        return outcome.isPresent() || failure.isPresent();
    }

    boolean isDone() {
        return outcome.isPresent();
    }

    Optional<Outcome> outcome() {
        return outcome;
    }

    Optional<Failure> failure() {
        return failure;
    }
}
