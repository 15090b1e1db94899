package io.quorate.api.group;

import io.grpc.StatusRuntimeException;
import io.quorate.call.CallListener;
import io.quorate.call.GrpcErrors;
import io.quorate.call.RejectionErrors;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.ResponseHeader;

import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A client's write, with the functions that build its response.
 *
 * @param command the validated command, with the client's sequence number if the request has one
 * @param matches whether an outcome is of the kind that this write produces
 * @param response builds the response when the command is done
 * @param receipt builds the header of the error that reports the write as already applied
 */
public record ClientWrite<T>(
        Command command,
        Predicate<Outcome> matches,
        BiFunction<Outcome, ReplicaPosition, T> response,
        Function<ReplicaPosition, ResponseHeader> receipt) {

    /**
     * The outcome to report. The state machine recognizes a retry only by a checksum, so it may
     * return the outcome of another write with the same sequence number. That becomes a rejection.
     */
    public Outcome validate(Outcome outcome) {
        return command instanceof Command.Once once
                        && !(outcome instanceof Outcome.Refused)
                        && !matches.test(outcome)
                ? new Outcome.Refused(new Rejection.SequenceReused(once.sequence()))
                : outcome;
    }

    /** Translates the state machine's rejection to the status for the caller. */
    public StatusRuntimeException refusal(
            Rejection objection, ReplicaPosition position, CallListener calls) {
        StatusRuntimeException status = RejectionErrors.status(objection, calls);
        return GrpcErrors.withReceipt(status, () -> receipt.apply(position));
    }
}
