package io.quorate.api.kv;

import io.grpc.StatusRuntimeException;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PipelineFailure;
import io.quorate.v1.PipelineRequest;

import java.util.Optional;

/**
 * Error handling for the {@code Pipeline} RPC, in which a client streams batches of operations.
 * This class decides which batches are invalid, and how the failure of one operation reaches the
 * client. The rules are shared by consensus keyspaces and quorum (leaderless) keyspaces.
 */
public final class PipelineFailures {

    static final int BATCH_OPERATIONS_MAX = 1_024;

    private PipelineFailures() {}

    /** The error for an invalid batch, which ends its stream; empty if the batch is valid. */
    public static Optional<StatusRuntimeException> whyInvalid(PipelineRequest batch) {
        int count = batch.getOperationsCount();
        if (count > 0 && count <= BATCH_OPERATIONS_MAX) return Optional.empty();
        String why = "a batch holds 1 to " + BATCH_OPERATIONS_MAX + " operations, not " + count;
        return Optional.of(GrpcErrors.invalid(why));
    }

    /** The error for an operation that contains no request. */
    public static StatusRuntimeException emptyOperation() {
        return GrpcErrors.invalid("an operation of the batch is empty or unknown");
    }

    /**
     * Whether one operation's failure ends the whole stream of batches. The stream ends if a retry
     * of the operation could succeed. If the stream went on, later operations could take effect
     * before the client's retry, and so out of order.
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
                    Failure.KeyspaceLoading _,
                    Failure.ReservedLease _,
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

    public static PipelineFailure of(StatusRuntimeException status) {
        return PipelineFailure.newBuilder()
                .setDetail(GrpcErrors.detail(status))
                .setMessage(status.getStatus().getDescription())
                .build();
    }

    /**
     * The error that ends a stream of batches: a copy of {@code last} with its outcome set to
     * {@code NOT_DONE}. This tells the client that the operations still awaiting a response did not
     * take effect.
     */
    static StatusRuntimeException endingWith(StatusRuntimeException last) {
        return GrpcErrors.withDetail(
                last, GrpcErrors.detail(last).toBuilder().setOutcome(OperationOutcome.NOT_DONE));
    }
}
