package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.command.Outcome;

import java.util.Optional;

/** Records the result of a write: completed at most once. */
final class WriteRecord implements WriteAnswer {

    private Optional<Outcome> outcome = Optional.empty();
    private Optional<Failure> failure = Optional.empty();
    private Optional<WriteRecord> before = Optional.empty();
    private long revision;

    @Override
    public void done(Outcome answer, Standing standing) {
        assertTrue(!isAnswered(), "answered twice");
        outcome = Optional.of(answer);
        revision = standing.revision();
    }

    /** The state's revision in the response. */
    long revision() {
        return revision;
    }

    @Override
    public void failed(Failure answer) {
        assertTrue(!isAnswered(), "answered twice");
        failure = Optional.of(answer);
    }

    /** It must take effect after another write, or not at all. */
    WriteRecord behind(WriteRecord other) {
        before = Optional.of(other);
        return this;
    }

    @Override
    public boolean mayBeDone() {
        return before.flatMap(WriteRecord::failure).isEmpty();
    }

    boolean isAnswered() {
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
