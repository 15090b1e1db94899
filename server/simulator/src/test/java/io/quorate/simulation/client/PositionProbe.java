package io.quorate.simulation.client;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;

import java.util.function.Consumer;
import java.util.function.Function;

/** A read that only asks at which position a node serves it. */
public record PositionProbe(Function<ReadCallback, ReplicaInput.Request> read)
        implements ClientRequest<ReplicaPosition> {

    @Override
    public ReplicaInput.Request request(CallAttempt<ReplicaPosition> attempt) {
        return read.apply(
                respond(attempt::reply, failure -> attempt.refuse(WireFailures.of(failure))));
    }

    /** The callback of such a read. */
    public static ReadCallback respond(
            Consumer<ReplicaPosition> served, Consumer<Failure> refused) {
        return new ReadCallback() {
            @Override
            public void serve(KeyValueMachine state, ReplicaPosition standing) {
                served.accept(standing);
            }

            @Override
            public void failed(Failure failure) {
                refused.accept(failure);
            }
        };
    }
}
