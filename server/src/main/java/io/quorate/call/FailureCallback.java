package io.quorate.call;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.replica.api.Failure;
import io.quorate.transport.Responses;

import java.util.function.Consumer;

/** Notifies a caller, once, of why its request failed. */
public interface FailureCallback {

    /** The replica could not serve the request. */
    void failed(Failure why);

    /** The request breaks a rule, which the status names. */
    void refused(StatusRuntimeException why);

    static FailureCallback of(StreamObserver<?> call, GrpcErrors failures) {
        return of(failures.failing(call), why -> Responses.fail(call, why));
    }

    static FailureCallback of(
            Consumer<Failure> onFailure, Consumer<StatusRuntimeException> onRefusal) {
        return new FailureCallback() {
            @Override
            public void failed(Failure why) {
                onFailure.accept(why);
            }

            @Override
            public void refused(StatusRuntimeException why) {
                onRefusal.accept(why);
            }
        };
    }
}
