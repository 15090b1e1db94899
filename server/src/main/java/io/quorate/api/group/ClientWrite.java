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
     * The outcome to report. The state machine recognizes a retry only by a checksum, so it may
     * return the outcome of another write with the same sequence number. Such an outcome becomes a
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
