package io.quorate.call;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.command.ClusterVersion;

/**
 * Translates authentication and authorization failures to gRPC statuses. No status reveals whether
 * a keyspace exists.
 */
public final class AccessErrors {

    private static final long AUDIT_RETRY_AFTER_MS = 1_000;

    private static final String NOT_MEMBER = "only members may call the peer port; not done";

    private AccessErrors() {}

    /** The status for any decision but {@link Access#ALLOWED}. */
    public static StatusRuntimeException of(Access refused) {
        return refused == Access.DENIED
                ? ApiError.PERMISSION_DENIED.notDone("permission denied")
                : ApiError.UNAUTHENTICATED.notDone(
                        "this needs a valid token, API key or user's certificate");
    }

    /** The error for a caller at the peer port that is not a member, or not any more. */
    public static StatusRuntimeException notMember() {
        return ApiError.PERMISSION_DENIED.exception(NOT_MEMBER);
    }

    /** Whether a denial is because this node is not a member, rather than because of the user. */
    public static boolean isNotMember(Status status) {
        return status.getCode() == Code.PERMISSION_DENIED
                && NOT_MEMBER.equals(status.getDescription());
    }

    public static StatusRuntimeException wrongPassword() {
        return ApiError.UNAUTHENTICATED.notDone("wrong user name or password");
    }

    /** The error when this member cannot confirm that its users and rights are current. */
    public static StatusRuntimeException notConfirmed() {
        return ApiError.NOT_CONFIRMED.notDone(
                "no majority of group 1 has confirmed the users"
                        + " and rights that this member knows");
    }

    /** The error for a call that must be audited while the audit log cannot be written. */
    public static StatusRuntimeException auditFailing() {
        return GrpcErrors.status(
                Code.UNAVAILABLE,
                "this member cannot write its audit log; not done",
                ApiError.OVERLOADED.detail().setRetryAfterMs(AUDIT_RETRY_AFTER_MS));
    }

    /** The error when a limit on credential checks, or a per-user limit, is reached. */
    public static StatusRuntimeException tooMany(String what, long retryAfterMs) {
        return ApiError.OVERLOADED.exception(
                "too many " + what + "; not done", detail -> detail.setRetryAfterMs(retryAfterMs));
    }

    /** The error for a token whose key this member cannot fetch from the identity provider. */
    public static StatusRuntimeException providerKeyUnknown(long retryAfterMs) {
        return GrpcErrors.status(
                Code.UNAVAILABLE,
                "this member cannot fetch the token's key from the identity provider now; not done",
                ApiError.OVERLOADED.detail().setRetryAfterMs(retryAfterMs));
    }

    public static StatusRuntimeException needsUpgrade(String feature) {
        return GrpcErrors.unsupported(
                ClusterVersion.neededFor(feature, ClusterVersion.WITH_SINGLE_SIGN_ON)
                        + "; not done");
    }

    public static StatusRuntimeException usersRequired() {
        return ApiError.USERS_OFF.notDone(
                "this member has --require-users, and users are off: run 'kvctl auth enable'");
    }

    public static StatusRuntimeException of(AccountRefusal refusal) {
        ApiError error =
                switch (refusal.kind()) {
                    case USERS_OFF -> ApiError.USERS_OFF;
                    case NOT_FOUND -> ApiError.ACCOUNT_NOT_FOUND;
                    case EXISTS -> ApiError.ACCOUNT_EXISTS;
                    case INVALID -> ApiError.INVALID;
                };
        return error.notDone(refusal.why());
    }
}
