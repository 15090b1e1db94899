package io.quorate.api.kv;

import com.google.rpc.Status;

import io.grpc.StatusRuntimeException;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PipelineFailure;

/**
 * Translates failures of single operations to results on a stream, and to the end of the stream.
 */
public final class PipelineFailures {

    private PipelineFailures() {}

    /**
     * Whether this failure of an operation ends the stream. It does if a retry could succeed,
     * because later operations must not take effect before the retry.
     */
    static boolean endsStream(Failure failure) {
        return switch (failure) {
            case Failure.NotLeader _,
                    Failure.Overloaded _,
                    Failure.OutOfOrder _,
                    Failure.KeyLocked _,
                    Failure.NoState _,
                    Failure.NotConfirmed _,
                    Failure.NoSpace _,
                    Failure.DiskStalled _,
                    Failure.VersionTooOld _,
                    Failure.DigestFailure _,
                    Failure.DiskLost _,
                    Failure.Fenced _,
                    Failure.ShuttingDown _,
                    Failure.OutcomeUnknown _,
                    Failure.Behind _ ->
                    true;
            case Failure.FutureRevision _,
                    Failure.Compacted _,
                    Failure.OtherEpoch _,
                    Failure.FutureFloor _,
                    Failure.ChangeFailure _ ->
                    false;
        };
    }

    /** Changes an error's reason from OVERLOADED to INVALID, so that the client does not retry. */
    static StatusRuntimeException nonRetryable(StatusRuntimeException why) {
        if (GrpcErrors.detail(why).getReason() != ErrorReason.OVERLOADED) return why;
        return GrpcErrors.withDetail(why, ApiError.INVALID.detail());
    }

    /** Converts a call's status to the failure of an operation. */
    public static PipelineFailure of(StatusRuntimeException status) {
        Status rpc = GrpcErrors.rpc(status);
        return PipelineFailure.newBuilder()
                .setDetail(GrpcErrors.detail(rpc))
                .setMessage(rpc.getMessage())
                .build();
    }

    /**
     * The status that ends a stream after this failure. It marks the unanswered operations as not
     * done.
     */
    static StatusRuntimeException endingWith(StatusRuntimeException last) {
        return GrpcErrors.withDetail(
                last, GrpcErrors.detail(last).toBuilder().setOutcome(OperationOutcome.NOT_DONE));
    }
}
