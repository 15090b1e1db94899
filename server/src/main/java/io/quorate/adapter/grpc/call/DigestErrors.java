package io.quorate.adapter.grpc.call;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ErrorReason;

/** Translates the failures of a node whose state is corrupt or has diverged to gRPC statuses. */
final class DigestErrors {

    /** A majority settles most such cases within a comparison or two. */
    private static final long RETRY_AFTER_MS = 500;

    private DigestErrors() {}

    static StatusRuntimeException of(Failure.DigestFailure failure) {
        return switch (failure) {
            case Failure.StateCorrupt _ ->
                    GrpcErrors.status(
                            Code.UNAVAILABLE,
                            "this member's data is wrong and is being replaced: ask another member;"
                                    + " not done",
                            GrpcErrors.notDone(ErrorReason.STATE_UNSOUND));
            case Failure.StatesDiverged _ ->
                    GrpcErrors.status(
                            Code.UNAVAILABLE,
                            "the members' states differ, and no majority agrees on one, so the"
                                    + " cluster takes no writes: see 'kvctl digest'; not done",
                            GrpcErrors.notDone(ErrorReason.STATES_DIVIDED)
                                    .setRetryAfterMs(RETRY_AFTER_MS));
        };
    }
}
