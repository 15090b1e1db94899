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
     * The outcome to report to the client. A client may reuse a sequence number for a different
     * write. If the two writes' checksums also collide, the state machine mistakes the second write
     * for a retry and returns the first write's outcome. So this method returns a rejection if the
     * outcome cannot belong to this write.
     */
    public Outcome validate(Outcome outcome) {
        return command instanceof Command.Once once
                        && !(outcome instanceof Outcome.Refused)
                        && !matches.test(outcome)
                ? new Outcome.Refused(new Rejection.SequenceReused(once.sequence()))
                : outcome;
    }
}
