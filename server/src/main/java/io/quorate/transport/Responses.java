package io.quorate.transport;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

import java.util.Objects;

/** Sends responses to calls. It drops a response if the call was cancelled in the meantime. */
public final class Responses {

    private Responses() {}

    /** Runs a task, and fails the call with the gRPC error that the task throws, if any. */
    public static void checked(StreamObserver<?> responses, Runnable request) {
        try {
            request.run();
        } catch (StatusRuntimeException invalid) {
            fail(responses, invalid);
        }
    }

    public static <T> void send(StreamObserver<T> responses, T response) {
        if (isCancelled(responses)) return;
        responses.onNext(response);
        responses.onCompleted();
    }

    public static void fail(StreamObserver<?> responses, StatusRuntimeException status) {
        if (!isCancelled(responses)) responses.onError(status);
    }

    /** Fails a call before it reaches a service. The listener returned ignores the client. */
    public static <Q> ServerCall.Listener<Q> refuse(
            ServerCall<Q, ?> call, StatusRuntimeException why) {
        call.close(
                why.getStatus(), Objects.requireNonNullElseGet(why.getTrailers(), Metadata::new));
        return new ServerCall.Listener<>() {};
    }

    public static boolean isCancelled(StreamObserver<?> responses) {
        return responses instanceof ServerCallStreamObserver<?> call && call.isCancelled();
    }
}
