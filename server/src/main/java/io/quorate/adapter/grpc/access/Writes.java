package io.quorate.adapter.grpc.access;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.CallListener;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Objections;
import io.quorate.adapter.grpc.call.Requests;
import io.quorate.adapter.grpc.memory.Metered;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Outcome;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;
import io.quorate.replica.WriteAnswer;

import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Submits commands to the replica, and responds to calls with their outcomes. */
public final class Writes {

    private final Arrivals arrivals;
    private final Failures failures;
    private final CallListener calls;

    public Writes(Arrivals arrivals, Failures failures, CallListener calls) {
        this.arrivals = arrivals;
        this.failures = failures;
        this.calls = calls;
    }

    /**
     * Does a write and responds to the call. If the call ends before the write reaches the log, the
     * write is dropped, because its client may have gone on to a newer one.
     */
    public <T> void write(Write<T> write, StreamObserver<T> responses) {
        post(
                write.command(),
                responses,
                write::judged,
                write.response(),
                (objection, standing) -> write.refusal(objection, standing, calls),
                () -> !Answers.isCancelled(responses));
    }

    /** Does a command and responds to the call. Throws the call's status if the command is invalid. */
    public <T> void command(
            Command command,
            StreamObserver<T> responses,
            BiFunction<Outcome, Standing, T> response) {
        Requests.check(Limits.whyInvalid(command));
        post(
                command,
                responses,
                UnaryOperator.identity(),
                response,
                (objection, _) -> Objections.status(objection, calls),
                () -> true);
    }

    private <T> void post(
            Command command,
            StreamObserver<T> responses,
            UnaryOperator<Outcome> judged,
            BiFunction<Outcome, Standing, T> response,
            BiFunction<Objection, Standing, StatusRuntimeException> refusal,
            BooleanSupplier isWanted) {
        // A command takes memory until it is done, even if its client does not wait for it.
        Runnable over = Metered.ofCall().keep();
        var answer =
                new WriteAnswer() {
                    @Override
                    public void done(Outcome applied, Standing standing) {
                        over.run();
                        Outcome outcome = judged.apply(applied);
                        if (outcome instanceof Outcome.Refused refused) {
                            Answers.fail(responses, refusal.apply(refused.objection(), standing));
                        } else {
                            Answers.send(responses, response.apply(outcome, standing));
                        }
                    }

                    @Override
                    public void failed(Failure failure) {
                        over.run();
                        Answers.fail(responses, failures.of(failure));
                    }

                    @Override
                    public boolean mayBeDone() {
                        return isWanted.getAsBoolean();
                    }
                };
        arrivals.post(new Arrival.Write(CommandCodec.encode(command), answer));
    }
}
