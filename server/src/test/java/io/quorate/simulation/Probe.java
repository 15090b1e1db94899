package io.quorate.simulation;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;

import java.util.function.Consumer;
import java.util.function.Function;

/** A read that only asks at which position a node serves it. */
record Probe(Function<ReadAnswer, Arrival.Request> read) implements Question<Standing> {

    @Override
    public Arrival.Request request(Attempt<Standing> attempt) {
        return read.apply(answer(attempt::reply, failure -> attempt.refuse(Refusals.of(failure))));
    }

    /** The callback of such a read. */
    static ReadAnswer answer(Consumer<Standing> served, Consumer<Failure> refused) {
        return new ReadAnswer() {
            @Override
            public void serve(KeyValueMachine state, Standing standing) {
                served.accept(standing);
            }

            @Override
            public void failed(Failure failure) {
                refused.accept(failure);
            }
        };
    }
}
