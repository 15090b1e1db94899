package io.quorate.api.lock;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Observers;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

/**
 * Adjusts the error of a lock call that fails after it has put its client in the lock's queue. The
 * client stays queued and can still get the lock. So the error reports the outcome as "unknown",
 * and not as "not done", which would promise that the call had no effect.
 */
final class EnqueuedCall {

    private static final String NOT_DONE = "; not done";
    private static final String STAYS = "; its place in the queue stays as long as its lease";

    private EnqueuedCall() {}

    /**
     * Returns an observer that passes an error on to {@code call}. If the client might still be in
     * the lock's queue, the observer says so in the error message, and marks the outcome as
     * unknown.
     */
    static StreamObserver<?> of(StreamObserver<?> call) {
        return Observers.ofFailure(
                why -> Responses.fail(call, toClientStatus((StatusRuntimeException) why)));
    }

    /** The error to return: "outcome unknown" if the client may still be in the lock's queue. */
    private static StatusRuntimeException toClientStatus(StatusRuntimeException why) {
        ErrorDetail detail = GrpcErrors.detail(why);
        boolean isGone =
                detail.getReason() == ErrorReason.FENCE_STALE
                        || detail.getReason() == ErrorReason.KEYSPACE_NOT_FOUND;
        if (isGone) return why;
        String message = why.getStatus().getDescription();
        boolean saysNotDone = message.endsWith(NOT_DONE);
        int end = message.length() - (saysNotDone ? NOT_DONE.length() : 0);
        return GrpcErrors.status(
                why.getStatus().getCode(),
                message.substring(0, end) + STAYS,
                detail.toBuilder().setOutcome(OperationOutcome.UNKNOWN));
    }
}
