package io.quorate.api.kv;

import com.google.protobuf.Any;
import com.google.rpc.Status;

import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorate.call.GrpcErrors;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ErrorDetail;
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
        Status rpc = GrpcErrors.rpc(why);
        ErrorDetail detail = GrpcErrors.detail(rpc);
        if (detail.getReason() != ErrorReason.OVERLOADED) return why;
        ErrorDetail.Builder invalid = GrpcErrors.notDone(ErrorReason.INVALID);
        Code code = io.grpc.Status.fromCodeValue(rpc.getCode()).getCode();
        return GrpcErrors.status(code, rpc.getMessage(), invalid);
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
        Status rpc = GrpcErrors.rpc(last);
        ErrorDetail notDone =
                GrpcErrors.detail(rpc).toBuilder().setOutcome(OperationOutcome.NOT_DONE).build();
        Status end = rpc.toBuilder().clearDetails().addDetails(Any.pack(notDone)).build();
        return StatusProto.toStatusRuntimeException(end, new Metadata());
    }
}
