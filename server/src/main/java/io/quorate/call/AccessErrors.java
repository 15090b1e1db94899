package io.quorate.call;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.command.Rejection;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

/** Translates refusals that concern users to gRPC statuses. None says whether a keyspace exists. */
public final class AccessErrors {

    private static final long AUDIT_RETRY_AFTER_MS = 1_000;

    private static final String NOT_MEMBER = "only members may call the peer port; not done";

    private AccessErrors() {}

    /** The status for any decision but {@link Access#ALLOWED}. */
    public static StatusRuntimeException of(Access refused) {
        return refused == Access.DENIED
                ? GrpcErrors.status(
                        Code.PERMISSION_DENIED,
                        "permission denied; not done",
                        GrpcErrors.notDone(ErrorReason.PERMISSION_DENIED))
                : unauthenticated("this needs a valid token, API key or user's certificate");
    }

    /** The error for a caller at the peer port that is not a member, or not any more. */
    public static StatusRuntimeException notMember() {
        return GrpcErrors.status(
                Code.PERMISSION_DENIED,
                NOT_MEMBER,
                GrpcErrors.notDone(ErrorReason.PERMISSION_DENIED));
    }

    /** Whether a status refuses this node as a non-member, rather than the forwarded user. */
    public static boolean isNotMember(Status status) {
        return status.getCode() == Code.PERMISSION_DENIED
                && NOT_MEMBER.equals(status.getDescription());
    }

    public static StatusRuntimeException wrongPassword() {
        return unauthenticated("wrong user name or password");
    }

    private static StatusRuntimeException unauthenticated(String why) {
        return GrpcErrors.status(
                Code.UNAUTHENTICATED,
                why + "; not done",
                GrpcErrors.notDone(ErrorReason.UNAUTHENTICATED));
    }

    /** The error when this member cannot confirm that its users and rights are current. */
    public static StatusRuntimeException notConfirmed() {
        return GrpcErrors.status(
                Code.UNAVAILABLE,
                "no majority of group 1 has confirmed the users"
                        + " and rights that this member knows; not done",
                GrpcErrors.notDone(ErrorReason.NOT_CONFIRMED));
    }

    /** The error for a call that must be audited while the audit log cannot be written. */
    public static StatusRuntimeException auditFailing() {
        return GrpcErrors.status(
                Code.UNAVAILABLE,
                "this member cannot write its audit log; not done",
                GrpcErrors.notDone(ErrorReason.OVERLOADED).setRetryAfterMs(AUDIT_RETRY_AFTER_MS));
    }

    /** The error when a limit on credential checks, or a per-user limit, is reached. */
    public static StatusRuntimeException tooMany(String what, long retryAfterMs) {
        return GrpcErrors.status(
                Code.RESOURCE_EXHAUSTED,
                "too many " + what + "; not done",
                GrpcErrors.notDone(ErrorReason.OVERLOADED).setRetryAfterMs(retryAfterMs));
    }

    public static StatusRuntimeException usersRequired() {
        return GrpcErrors.status(
                Code.FAILED_PRECONDITION,
                "this member has --require-users, and users are off:"
                        + " run 'kvctl auth enable'; not done",
                GrpcErrors.notDone(ErrorReason.USERS_OFF));
    }

    static StatusRuntimeException of(Rejection.OfUsers rejection) {
        return switch (rejection) {
            case Rejection.Forbidden(Access why) -> of(why);
            case Rejection.AccountsUnchanged(AccountRefusal why) -> of(why);
            case Rejection.ResponseWithheld() ->
                    GrpcErrors.status(
                            Code.OUT_OF_RANGE,
                            "the write was done before, and the user"
                                    + " has since lost a right that it needs",
                            ErrorDetail.newBuilder()
                                    .setReason(ErrorReason.ANSWER_NOT_KEPT)
                                    .setOutcome(OperationOutcome.DONE));
        };
    }

    public static StatusRuntimeException of(AccountRefusal refusal) {
        String why = refusal.why() + "; not done";
        return switch (refusal.kind()) {
            case USERS_OFF ->
                    GrpcErrors.status(
                            Code.FAILED_PRECONDITION,
                            why,
                            GrpcErrors.notDone(ErrorReason.USERS_OFF));
            case NOT_FOUND ->
                    GrpcErrors.status(
                            Code.NOT_FOUND, why, GrpcErrors.notDone(ErrorReason.ACCOUNT_NOT_FOUND));
            case EXISTS ->
                    GrpcErrors.status(
                            Code.ALREADY_EXISTS,
                            why,
                            GrpcErrors.notDone(ErrorReason.ACCOUNT_EXISTS));
            case INVALID -> GrpcErrors.invalid(why);
        };
    }
}
