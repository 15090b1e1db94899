package io.quorate.api.group;

import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.ReplicaPosition;

import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * A client's validated put, delete or transaction.
 *
 * @param command the write. If the client asked for exactly-once execution, the command includes
 *     the write's sequence number
 * @param matches tells whether an outcome is of the kind that this write produces
 */
public record ClientWrite<T>(
        Command command,
        Predicate<Outcome> matches,
        BiFunction<Outcome, ReplicaPosition, T> response) {

    /**
     * Returns the outcome to report to the client. That is the given outcome, unless it cannot
     * belong to this write. In that case, returns a {@code SequenceReused} rejection.
     *
     * <p>A wrong outcome can come from the deduplication of retries. The state machine treats a
     * write as a retry if an earlier write had the same sequence number and checksum, and returns
     * that earlier write's outcome. So a faulty client that reuses a sequence number for a
     * different write gets the wrong outcome if the two checksums happen to collide.
     */
    public Outcome validate(Outcome outcome) {
        return command instanceof Command.Once once
                        && !(outcome instanceof Outcome.Refused)
                        && !matches.test(outcome)
                ? new Outcome.Refused(new Rejection.SequenceReused(once.sequence()))
                : outcome;
    }
}
