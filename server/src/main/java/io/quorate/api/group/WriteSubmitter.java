package io.quorate.api.group;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.Permit;
import io.quorate.call.CallListener;
import io.quorate.call.GrpcErrors;
import io.quorate.call.RejectionErrors;
import io.quorate.call.Requests;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.CallMeter;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.ResponseHeader;

import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Submits commands to this node's replica of a consensus group, through its {@link ReplicaMailbox}.
 * The replica proposes each command for the log. Once the command is applied or has failed, this
 * class sends the outcome to the client.
 */
public record WriteSubmitter(
        ReplicaMailbox mailbox, ResponseHeaders headers, GrpcErrors failures, CallListener calls) {

    /** Submits a client's put, delete or transaction to the replica, and responds to the call. */
    public <T> void write(Permit permit, ClientWrite<T> write, StreamObserver<T> responses) {
        mailbox.post(toInput(permit, write, responses));
    }

    /**
     * Builds the replica's input for a client's write. If the call ends before the write reaches
     * the log, the write is dropped, so that it cannot overwrite a newer write of the same client.
     */
    public <T> ReplicaInput.Write toInput(
            Permit permit, ClientWrite<T> write, StreamObserver<T> responses) {
        // Check the deadline directly: after a process pause, the replica may process the write
        // before gRPC's deadline timer has cancelled the call.
        Deadline deadline = Context.current().getDeadline();
        BooleanSupplier isWanted =
                () ->
                        !Responses.isCancelled(responses)
                                && (deadline == null || !deadline.isExpired());
        Command command = permit.bind(write.command());
        return toInput(command, responses, write::validate, write.response(), isWanted);
    }

    /** Submits a command for the current gRPC call. Throws a gRPC error if it is invalid. */
    public <T> void serve(
            Command command,
            StreamObserver<T> responses,
            BiFunction<Outcome, ReplicaPosition, T> response) {
        command(Permit.ofCall(), command, responses, response);
    }

    /** Like {@link #serve}, for a command whose response holds only the header. */
    public <T> void acknowledge(
            Command command, StreamObserver<T> responses, Function<ResponseHeader, T> response) {
        serve(command, responses, (_, position) -> response.apply(headers.ofChange(position)));
    }

    /** Submits a command and responds to the call. Throws a gRPC error for an invalid command. */
    public <T> void command(
            Permit permit,
            Command command,
            StreamObserver<T> responses,
            BiFunction<Outcome, ReplicaPosition, T> response) {
        command(permit, command, responses, UnaryOperator.identity(), response);
    }

    /**
     * Submits a command to the replica, and responds to the call with the command's outcome. Before
     * the response is built, {@code validate} can replace the outcome with a rejection.
     */
    public <T> void command(
            Permit permit,
            Command command,
            StreamObserver<T> responses,
            UnaryOperator<Outcome> validate,
            BiFunction<Outcome, ReplicaPosition, T> response) {
        Requests.check(Limits.whyInvalid(command));
        mailbox.post(toInput(permit.bind(command), responses, validate, response, () -> true));
    }

    /**
     * The gRPC error for a command that the state machine rejected.
     *
     * <p>In one case, a rejected write did take effect: a client retries an exactly-once write that
     * was already applied, but the result is no longer cached. The error then also carries a
     * response header with the revision.
     */
    public StatusRuntimeException refusal(Rejection rejection, ReplicaPosition position) {
        StatusRuntimeException status = RejectionErrors.status(rejection);
        ErrorDetail detail = GrpcErrors.detail(status);
        calls.commandRejected(detail.getReason().name());
        if (detail.getOutcome() != OperationOutcome.DONE) return status;
        ResponseHeader receipt = headers.ofChange(position);
        return GrpcErrors.withDetail(status, detail.toBuilder().setReceipt(receipt));
    }

    private <T> ReplicaInput.Write toInput(
            Command command,
            StreamObserver<T> responses,
            UnaryOperator<Outcome> validate,
            BiFunction<Outcome, ReplicaPosition, T> response,
            BooleanSupplier isWanted) {
        // The request counts in the memory budget until the write ends, even if the client left.
        Runnable releaseMemory = CallMeter.ofCall().retain();
        Deadline deadline = Context.current().getDeadline();
        var callback =
                new WriteCallback() {
                    @Override
                    public void done(Outcome applied, ReplicaPosition position) {
                        releaseMemory.run();
                        Outcome outcome = validate.apply(applied);
                        if (outcome instanceof Outcome.Refused refused) {
                            Responses.fail(responses, refusal(refused.rejection(), position));
                        } else {
                            Responses.send(responses, response.apply(outcome, position));
                        }
                    }

                    @Override
                    public void failed(Failure failure) {
                        releaseMemory.run();
                        Responses.fail(responses, failures.of(failure));
                    }

                    @Override
                    public boolean mayPropose() {
                        return isWanted.getAsBoolean();
                    }

                    // How long to wait for keys that a cross-group transaction has locked: at most
                    // half the call's remaining time, so that the caller gets a definite refusal
                    // rather than a timeout.
                    @Override
                    public long lockWaitNanos() {
                        if (deadline == null) return LOCK_WAIT_NANOS;
                        long leftNanos = deadline.timeRemaining(TimeUnit.NANOSECONDS);
                        return Math.min(LOCK_WAIT_NANOS, leftNanos / 2);
                    }
                };
        return new ReplicaInput.Write(CommandCodec.encode(command), callback);
    }
}
