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
 * @param matches tests whether an outcome has the right type for this write, such as a put's
 *     outcome for a put
 */
public record ClientWrite<T>(
        Command command,
        Predicate<Outcome> matches,
        BiFunction<Outcome, ReplicaPosition, T> response) {

    /**
     * Returns {@code outcome} if it can belong to this write, and otherwise a {@code
     * SequenceReused} rejection.
     *
     * <p>The state machine recognizes a retry by its sequence number and checksum, and answers with
     * the outcome of the first attempt. If a faulty client reuses a sequence number for a different
     * write, and the checksums happen to collide, the outcome is that of the earlier write.
     */
    public Outcome validate(Outcome outcome) {
        return command instanceof Command.Once once
                        && !(outcome instanceof Outcome.Refused)
                        && !matches.test(outcome)
                ? new Outcome.Refused(new Rejection.SequenceReused(once.sequence()))
                : outcome;
    }
}
