package io.quorate.call;

import static io.quorate.call.GrpcErrors.RETRY_AFTER_MS;
import static io.quorate.v1.OperationOutcome.DONE;
import static io.quorate.v1.OperationOutcome.NOT_DONE;
import static io.quorate.v1.OperationOutcome.UNKNOWN;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The table of API errors, with one constant for each {@link ErrorReason}, under the same name. The
 * arguments are the gRPC code, the outcome, the retry delay in milliseconds (0 for none), the HTTP
 * status, and the matching etcd error, if any. A few places send an error that differs from this
 * table, and have a comment that says so.
 */
public enum ApiError {
    // Errors about the leader, or the state of a member.
    NOT_LEADER(Code.FAILED_PRECONDITION, NOT_DONE, 0, 503, EtcdError.NO_LEADER),
    NO_LEADER(Code.UNAVAILABLE, NOT_DONE, RETRY_AFTER_MS, 503, EtcdError.NO_LEADER),
    NOT_CONFIRMED(Code.UNAVAILABLE, NOT_DONE, 0, 503, EtcdError.NO_LEADER),
    SHUTTING_DOWN(Code.UNAVAILABLE, NOT_DONE, 0, 503, EtcdError.NO_LEADER),
    STATE_UNSOUND(Code.UNAVAILABLE, NOT_DONE, 0, 503, EtcdError.NO_LEADER),
    // This error has a longer retry delay, so that the replicas can compare their state hashes once
    // or twice before the retry. These comparisons resolve most divergences.
    STATES_DIVIDED(Code.UNAVAILABLE, NOT_DONE, 500, 503, EtcdError.NO_LEADER),
    OUTCOME_UNKNOWN(Code.UNAVAILABLE, UNKNOWN, 0, 504, EtcdError.TIMED_OUT),
    WRONG_CLUSTER(Code.FAILED_PRECONDITION, NOT_DONE, 0, 409),
    MEMBER_UNREACHABLE(Code.UNAVAILABLE, NOT_DONE, 0, 503),

    // Invalid requests and exceeded limits.
    INVALID(Code.INVALID_ARGUMENT, NOT_DONE, 0, 400),
    UNSUPPORTED(Code.UNIMPLEMENTED, NOT_DONE, 0, 400),
    TOO_LARGE(Code.FAILED_PRECONDITION, NOT_DONE, 0, 413, EtcdError.TOO_LARGE),
    OVERLOADED(Code.RESOURCE_EXHAUSTED, NOT_DONE, RETRY_AFTER_MS, 429, EtcdError.TOO_MANY_REQUESTS),
    NO_SPACE(Code.RESOURCE_EXHAUSTED, NOT_DONE, 0, 507, EtcdError.NO_SPACE),

    // Errors of membership changes and leadership transfers.
    CHANGE_IN_PROGRESS(Code.UNAVAILABLE, NOT_DONE, RETRY_AFTER_MS, 503),
    WOULD_LOSE_QUORUM(Code.FAILED_PRECONDITION, NOT_DONE, 0, 409),
    WOULD_LOSE_SOUND_MAJORITY(Code.FAILED_PRECONDITION, NOT_DONE, 0, 409),
    UNFIT_CHANGE(Code.FAILED_PRECONDITION, NOT_DONE, 0, 409),
    NOT_HANDED_OVER(Code.UNAVAILABLE, NOT_DONE, 0, 503),

    // Errors about revisions and sessions.
    FUTURE_REVISION(Code.OUT_OF_RANGE, NOT_DONE, 0, 400, EtcdError.FUTURE_REVISION),
    COMPACTED(Code.OUT_OF_RANGE, NOT_DONE, 0, 410, EtcdError.COMPACTED),
    BEHIND(Code.UNAVAILABLE, NOT_DONE, RETRY_AFTER_MS, 503),
    FOREIGN_TOKEN(Code.FAILED_PRECONDITION, NOT_DONE, 0, 409),
    OTHER_EPOCH(Code.FAILED_PRECONDITION, NOT_DONE, 0, 409),
    FUTURE_FLOOR(Code.OUT_OF_RANGE, NOT_DONE, 0, 400),

    // Errors of exactly-once writes, leases, locks and transactions.
    CLIENT_UNKNOWN(Code.NOT_FOUND, NOT_DONE, 0, 404),
    SEQUENCE_SKIPPED(Code.ABORTED, NOT_DONE, RETRY_AFTER_MS, 503),
    ANSWER_NOT_KEPT(Code.OUT_OF_RANGE, DONE, 0, 504, EtcdError.TIMED_OUT),
    LEASE_NOT_FOUND(Code.NOT_FOUND, NOT_DONE, 0, 404, EtcdError.LEASE_NOT_FOUND),
    LEASE_EXISTS(Code.ALREADY_EXISTS, NOT_DONE, 0, 503, EtcdError.LEASE_EXISTS),
    FENCE_STALE(Code.FAILED_PRECONDITION, NOT_DONE, 0, 409),
    TXN_ABORTED(Code.ABORTED, NOT_DONE, 0, 503),

    // Keyspaces and rings.
    KEYSPACE_NOT_FOUND(Code.NOT_FOUND, NOT_DONE, 0, 404),
    KEYSPACE_EXISTS(Code.ALREADY_EXISTS, NOT_DONE, 0, 503),
    KEYSPACE_FULL(Code.RESOURCE_EXHAUSTED, NOT_DONE, 0, 507, EtcdError.NO_SPACE),
    KEYSPACE_LOADING(Code.UNAVAILABLE, NOT_DONE, 0, 503),
    KEYSPACE_LOST(Code.DATA_LOSS, NOT_DONE, 0, 503),
    TOO_FEW_REPLICAS(Code.UNAVAILABLE, NOT_DONE, 0, 503),
    SIBLINGS_FULL(Code.FAILED_PRECONDITION, NOT_DONE, 0, 409),
    OVERFLOW(Code.OUT_OF_RANGE, NOT_DONE, 0, 400),

    // Errors of authentication, permissions and user accounts.
    UNAUTHENTICATED(Code.UNAUTHENTICATED, NOT_DONE, 0, 401, EtcdError.INVALID_TOKEN),
    PERMISSION_DENIED(Code.PERMISSION_DENIED, NOT_DONE, 0, 403, EtcdError.DENIED),
    USERS_OFF(Code.FAILED_PRECONDITION, NOT_DONE, 0, 409, EtcdError.AUTH_OFF),
    ACCOUNT_NOT_FOUND(Code.NOT_FOUND, NOT_DONE, 0, 404),
    ACCOUNT_EXISTS(Code.ALREADY_EXISTS, NOT_DONE, 0, 503);

    private final Code code;
    private final OperationOutcome outcome;
    private final long retryAfterMs;
    private final int httpStatus;
    private final Optional<EtcdError> etcd;

    /**
     * @param etcd the matching etcd error, at most one; without it, etcd's clients get Quorate's
     *     code and message
     */
    ApiError(
            Code code,
            OperationOutcome outcome,
            long retryAfterMs,
            int httpStatus,
            EtcdError... etcd) {
        this.code = code;
        this.outcome = outcome;
        this.retryAfterMs = retryAfterMs;
        this.httpStatus = httpStatus;
        this.etcd = Stream.of(etcd).findFirst();
    }

    /** The error for a reason; empty if the reason is not set, or only a later release knows it. */
    public static Optional<ApiError> of(ErrorReason reason) {
        return reason == ErrorReason.ERROR_REASON_UNSPECIFIED || reason == ErrorReason.UNRECOGNIZED
                ? Optional.empty()
                : Optional.of(valueOf(reason.name()));
    }

    public Code code() {
        return code;
    }

    public int httpStatus() {
        return httpStatus;
    }

    public Optional<EtcdError> etcd() {
        return etcd;
    }

    /** A new error detail with this error's reason, outcome and retry delay. */
    public ErrorDetail.Builder detail() {
        return ErrorDetail.newBuilder()
                .setReason(ErrorReason.valueOf(name()))
                .setOutcome(outcome)
                .setRetryAfterMs(retryAfterMs);
    }

    /** Builds this error's gRPC exception, and appends "; not done" to the message. */
    public StatusRuntimeException notDone(String why) {
        return exception(why + "; not done");
    }

    /** Builds this error's gRPC exception, with exactly this message. */
    public StatusRuntimeException exception(String message) {
        return GrpcErrors.status(code, message, detail());
    }

    /** Builds the gRPC exception for this error. {@code change} edits the exception's detail. */
    public StatusRuntimeException exception(
            String message, UnaryOperator<ErrorDetail.Builder> change) {
        return GrpcErrors.status(code, message, change.apply(detail()));
    }
}
