package io.quorate.api.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.quorate.call.GrpcErrors;
import io.quorate.call.RejectionErrors;
import io.quorate.core.command.Rejection;
import io.quorate.peer.TestPeers;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The error that a waiter in a queue gets when its wait has to end. */
final class EnqueuedCallTest {

    private final List<Throwable> told = new ArrayList<>();
    private final StreamObserver<?> place =
            EnqueuedCall.of(
                    new StreamObserver<String>() {
                        @Override
                        public void onNext(String none) {
                            throw new AssertionError(none);
                        }

                        @Override
                        public void onError(Throwable why) {
                            told.add(why);
                        }

                        @Override
                        public void onCompleted() {
                            throw new AssertionError("nothing is answered");
                        }
                    });

    @Test
    void aPlaceThatStaysIsNotCalledNotDone() {
        var failures = new GrpcErrors(TestPeers.directory());
        place.onError(failures.of(new Failure.NotLeader(Optional.empty())));
        var failure = StatusProto.fromThrowable(told.getFirst());
        assertEquals(ErrorReason.NO_LEADER, GrpcErrors.detail(failure).getReason());
        assertEquals(OperationOutcome.UNKNOWN, GrpcErrors.detail(failure).getOutcome());
        assertEquals(
                "this member knows no leader; its place in the queue stays as long as its lease",
                failure.getMessage());
    }

    @Test
    void aPlaceThatIsGoneIsLost() {
        place.onError(RejectionErrors.status(new Rejection.StaleFence(7, 0)));
        var failure = StatusProto.fromThrowable(told.getFirst());
        assertEquals(OperationOutcome.NOT_DONE, GrpcErrors.detail(failure).getOutcome());
    }
}
