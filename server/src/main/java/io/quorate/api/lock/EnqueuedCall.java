package io.quorate.api.lock;

import com.google.rpc.Status;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Observers;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

/**
 * Fails a call that has already joined a lock's queue. Its queue entry stays, and the client may
 * yet get the lock, so the error never has the outcome "not done".
 */
final class EnqueuedCall {

    private static final String NOT_DONE = "; not done";
    private static final String STAYS = "; its place in the queue stays as long as its lease";

    private EnqueuedCall() {}

    /**
     * Returns an observer that ends the call when it receives a failure. Unless the client's entry
     * in the lock's queue is gone, it adds to the error message that the client is still queued.
     */
    static StreamObserver<?> of(StreamObserver<?> call) {
        return Observers.ofFailure(
                why -> Responses.fail(call, toClientStatus((StatusRuntimeException) why)));
    }

    /** The client's error. It says "outcome unknown" if the lock's queue entry may still exist. */
    private static StatusRuntimeException toClientStatus(StatusRuntimeException why) {
        Status rpc = GrpcErrors.rpc(why);
        ErrorDetail detail = GrpcErrors.detail(rpc);
        boolean isGone =
                detail.getReason() == ErrorReason.FENCE_STALE
                        || detail.getReason() == ErrorReason.KEYSPACE_NOT_FOUND;
        if (isGone) return why;
        String message = rpc.getMessage();
        boolean saysNotDone = message.endsWith(NOT_DONE);
        int end = message.length() - (saysNotDone ? NOT_DONE.length() : 0);
        return GrpcErrors.status(
                why.getStatus().getCode(),
                message.substring(0, end) + STAYS,
                detail.toBuilder().setOutcome(OperationOutcome.UNKNOWN));
    }
}
