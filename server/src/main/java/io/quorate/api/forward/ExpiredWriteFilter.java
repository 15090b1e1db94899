package io.quorate.api.forward;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.call.GrpcErrors;
import io.quorate.v1.ErrorReason;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Refuses a write that may have waited in a socket past its deadline, because the process was
 * paused. Its timeout begins only when it is read, so it looks fresh. But its client may have given
 * it up and written something newer, which it would undo, here or at the leader. On the loop.
 */
public final class ExpiredWriteFilter implements ServerInterceptor {

    private final LongSupplier pausedNanos;

    /**
     * @param pausedNanos how long what is read now may have waited
     */
    public ExpiredWriteFilter(LongSupplier pausedNanos) {
        this.pausedNanos = pausedNanos;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!LeaderForwarder.needsLeader(call.getMethodDescriptor()) || !mayHaveExpired()) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException refusal =
                GrpcErrors.status(
                        Code.UNAVAILABLE,
                        "this member has just stood still for longer than the call's timeout;"
                                + " not done",
                        GrpcErrors.notDone(ErrorReason.OVERLOADED)
                                .setRetryAfterMs(GrpcErrors.RETRY_AFTER_MS));
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
    }

    private boolean mayHaveExpired() {
        Deadline deadline = Context.current().getDeadline();
        return deadline != null
                && deadline.timeRemaining(TimeUnit.NANOSECONDS) <= pausedNanos.getAsLong();
    }
}
