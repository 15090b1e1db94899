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
import io.quorate.call.memory.CallMeter;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.transport.Responses;

import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Submits commands to the replica, and responds to calls with their outcomes. */
public final class WriteSubmitter {

    private final Consumer<ReplicaInput.Write> mailbox;
    private final GrpcErrors failures;
    private final CallListener calls;

    public WriteSubmitter(
            Consumer<ReplicaInput.Write> mailbox, GrpcErrors failures, CallListener calls) {
        this.mailbox = mailbox;
        this.failures = failures;
        this.calls = calls;
    }

    /**
     * Submits a write and responds to the call. If the call ends before the write reaches the log,
     * the write is dropped, because its client may have gone on to a newer one.
     */
    public <T> void write(Permit permit, ClientWrite<T> write, StreamObserver<T> responses) {
        post(
                permit.bind(write.command()),
                responses,
                write::validate,
                write.response(),
                (objection, position) -> write.refusal(objection, position, calls),
                () -> !Responses.isCancelled(responses));
    }

    /** Submits a command for the call that is being handled. An invalid command fails the call. */
    public <T> void serve(
            Command command,
            StreamObserver<T> responses,
            BiFunction<Outcome, ReplicaPosition, T> response) {
        Responses.checked(responses, () -> command(Permit.ofCall(), command, responses, response));
    }

    /** Submits a command and responds to the call. Throws a gRPC error if it is invalid. */
    public <T> void command(
            Permit permit,
            Command command,
            StreamObserver<T> responses,
            BiFunction<Outcome, ReplicaPosition, T> response) {
        command(permit, command, responses, UnaryOperator.identity(), response);
    }

    /**
     * Submits a command whose outcome may amount to a rejection, and responds to the call.
     *
     * @param validate turns such an outcome into that rejection
     */
    public <T> void command(
            Permit permit,
            Command command,
            StreamObserver<T> responses,
            UnaryOperator<Outcome> validate,
            BiFunction<Outcome, ReplicaPosition, T> response) {
        Requests.check(Limits.whyInvalid(command));
        post(
                permit.bind(command),
                responses,
                validate,
                response,
                (objection, _) -> RejectionErrors.status(objection, calls),
                () -> true);
    }

    private <T> void post(
            Command command,
            StreamObserver<T> responses,
            UnaryOperator<Outcome> validate,
            BiFunction<Outcome, ReplicaPosition, T> response,
            BiFunction<Rejection, ReplicaPosition, StatusRuntimeException> refusal,
            BooleanSupplier isWanted) {
        // Keep the request's memory charged until the command ends, even if the client leaves.
        Runnable releaseMemory = CallMeter.ofCall().retain();
        Deadline deadline = Context.current().getDeadline();
        var callback =
                new WriteCallback() {
                    @Override
                    public void done(Outcome applied, ReplicaPosition position) {
                        releaseMemory.run();
                        Outcome outcome = validate.apply(applied);
                        if (outcome instanceof Outcome.Refused refused) {
                            Responses.fail(responses, refusal.apply(refused.rejection(), position));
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
                        return deadline == null
                                ? LOCK_WAIT_NANOS
                                : Math.min(
                                        LOCK_WAIT_NANOS,
                                        deadline.timeRemaining(TimeUnit.NANOSECONDS) / 2);
                    }
                };
        mailbox.accept(new ReplicaInput.Write(CommandCodec.encode(command), callback));
    }
}
