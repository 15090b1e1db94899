package io.quorate.adapter.grpc.call;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.replica.Failure;

/** Notifies a caller, once, of why its request failed. */
public interface Asker {

    /** The replica could not do it. */
    void failed(Failure why);

    /** The request breaks a rule, which the status names. */
    void refused(StatusRuntimeException why);

    /** A callback that ends a call with the failure. */
    static Asker of(StreamObserver<?> call, Failures failures) {
        return new Asker() {
            @Override
            public void failed(Failure why) {
                Answers.fail(call, failures.of(why));
            }

            @Override
            public void refused(StatusRuntimeException why) {
                Answers.fail(call, why);
            }
        };
    }
}
