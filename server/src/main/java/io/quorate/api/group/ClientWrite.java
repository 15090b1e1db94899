package io.quorate.api.group;

import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.ReplicaPosition;

import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * A client's validated put, delete or transaction, with its sequence number if it has one. {@code
 * matches} tells whether an outcome is of the kind that this write produces.
 */
public record ClientWrite<T>(
        Command command,
        Predicate<Outcome> matches,
        BiFunction<Outcome, ReplicaPosition, T> response) {

    /**
     * Returns the outcome to report to the client: the given outcome, or a rejection if the given
     * outcome cannot belong to this write.
     *
     * <p>The state machine recognizes a retried write by its sequence number and its checksum, and
     * then returns the cached outcome. A faulty client could reuse a sequence number for a
     * different write. If the checksums collide too, the state machine returns the earlier write's
     * outcome for this write.
     */
    public Outcome validate(Outcome outcome) {
        return command instanceof Command.Once once
                        && !(outcome instanceof Outcome.Refused)
                        && !matches.test(outcome)
                ? new Outcome.Refused(new Rejection.SequenceReused(once.sequence()))
                : outcome;
    }
}
