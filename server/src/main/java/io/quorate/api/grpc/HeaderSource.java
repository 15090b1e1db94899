package io.quorate.api.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.ResponseHeader;

import java.util.function.Consumer;

/** Supplies the header for a response, or fails the call. */
interface HeaderSource {

    void then(StreamObserver<?> responses, Consumer<ResponseHeader> callback);

    /** The header of an eventual read of a consensus group. */
    static HeaderSource of(ReplicaMailbox mailbox, ResponseHeaders headers, GrpcErrors failures) {
        return (responses, then) -> {
            var callback =
                    new ReadCallback() {
                        @Override
                        public void serve(KeyValueMachine state, ReplicaPosition position) {
                            then.accept(headers.ofRead(position, ReplicaInput.ReadLevel.EVENTUAL));
                        }

                        @Override
                        public void failed(Failure failure) {
                            Responses.fail(responses, failures.of(failure));
                        }
                    };
            mailbox.post(new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, callback));
        };
    }
}
