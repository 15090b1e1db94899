package io.quorate.api.kv;

import io.grpc.StatusRuntimeException;
import io.quorate.call.GrpcErrors;
import io.quorate.v1.PipelineRequest;

import java.util.Optional;

/** The limits on pipeline batches, for both consensus and quorum keyspaces. */
public final class PipelineLimits {

    /** How many operations a batch may hold. */
    static final int BATCH_OPERATIONS_MAX = 1_024;

    private PipelineLimits() {}

    /** The error for an invalid batch, which ends its stream; empty if the batch is valid. */
    public static Optional<StatusRuntimeException> whyInvalid(PipelineRequest batch) {
        int count = batch.getOperationsCount();
        if (count > 0 && count <= BATCH_OPERATIONS_MAX) return Optional.empty();
        return Optional.of(
                GrpcErrors.invalid(
                        "a batch holds 1 to "
                                + BATCH_OPERATIONS_MAX
                                + " operations, not "
                                + count));
    }

    /** The error for an operation that contains no request. */
    public static StatusRuntimeException emptyOperation() {
        return GrpcErrors.invalid("an operation of the batch is empty or unknown");
    }
}
