package io.quorate.adapter.grpc.access;

import io.grpc.StatusRuntimeException;
import io.quorate.adapter.grpc.call.CallListener;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Objections;
import io.quorate.core.command.Command;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Outcome;
import io.quorate.replica.Standing;
import io.quorate.v1.ResponseHeader;

import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A client's write, with the functions that build its response.
 *
 * @param command the valid command, with the client's sequence number if the request has one
 * @param fits whether an outcome has the form of this write's
 * @param response makes the response when the command is done
 * @param receipt makes the header for an error that says that the write was done before
 */
public record Write<T>(
        Command command,
        Predicate<Outcome> fits,
        BiFunction<Outcome, Standing, T> response,
        Function<Standing, ResponseHeader> receipt) {

    /**
     * The outcome to report. The state knows a repeated write only by a checksum, so it may
     * give the outcome of another write that had the same sequence number.
     */
    public Outcome judged(Outcome outcome) {
        return command instanceof Command.Once once
                        && !(outcome instanceof Outcome.Refused)
                        && !fits.test(outcome)
                ? new Outcome.Refused(new Objection.OtherChange(once.sequence()))
                : outcome;
    }

    /** Translates the state machine's rejection to the status for the caller. */
    public StatusRuntimeException refusal(
            Objection objection, Standing standing, CallListener calls) {
        StatusRuntimeException status = Objections.status(objection, calls);
        return Failures.withReceipt(status, () -> receipt.apply(standing));
    }
}
