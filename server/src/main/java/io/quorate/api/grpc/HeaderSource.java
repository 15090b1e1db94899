package io.quorate.api.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.v1.ResponseHeader;

import java.util.function.Consumer;

/** Supplies the header for a response, or fails the call. */
interface HeaderSource {

    void then(StreamObserver<?> responses, Consumer<ResponseHeader> callback);

    /** The header of an eventual read of a consensus group. */
    static HeaderSource of(ReplicaMailbox mailbox, ResponseHeaders headers, GrpcErrors failures) {
        return (responses, then) -> {
            var level = ReplicaInput.ReadLevel.EVENTUAL;
            var callback =
                    ReadCallback.of(
                            (_, position) -> then.accept(headers.ofRead(position, level)),
                            failures.failing(responses));
            mailbox.post(new ReplicaInput.Read(level, callback));
        };
    }
}
