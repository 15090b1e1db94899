package io.quorate.adapter.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;
import io.quorate.v1.ResponseHeader;

import java.util.function.Consumer;

/** Supplies the header for a response, or fails the call. */
interface Heading {

    void then(StreamObserver<?> responses, Consumer<ResponseHeader> answer);

    /** The header of an eventual read of a consensus group. */
    static Heading of(Arrivals arrivals, Headers headers, Failures failures) {
        return (responses, then) -> {
            var answer =
                    new ReadAnswer() {
                        @Override
                        public void serve(KeyValueMachine state, Standing standing) {
                            then.accept(headers.ofRead(standing, Arrival.Level.EVENTUAL));
                        }

                        @Override
                        public void failed(Failure failure) {
                            Answers.fail(responses, failures.of(failure));
                        }
                    };
            arrivals.post(new Arrival.Read(Arrival.Level.EVENTUAL, answer));
        };
    }
}
