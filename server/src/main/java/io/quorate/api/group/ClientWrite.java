package io.quorate.api.group;

import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.ReplicaPosition;

import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * A client's put, delete or transaction, ready to be submitted.
 *
 * @param command the validated command, with the client's sequence number if the request has one
 * @param matches whether an outcome is of the kind that this write produces
 * @param response builds the response when the command is done
 */
public record ClientWrite<T>(
        Command command,
        Predicate<Outcome> matches,
        BiFunction<Outcome, ReplicaPosition, T> response) {

    /**
     * The outcome to report to the client. If a client reuses a sequence number for a different
     * write, and the checksums collide, the state machine takes it for a retry and returns the
     * earlier write's outcome. An outcome of the wrong kind reveals that, and is turned into a
     * rejection.
     */
    public Outcome validate(Outcome outcome) {
        return command instanceof Command.Once once
                        && !(outcome instanceof Outcome.Refused)
                        && !matches.test(outcome)
                ? new Outcome.Refused(new Rejection.SequenceReused(once.sequence()))
                : outcome;
    }
}
