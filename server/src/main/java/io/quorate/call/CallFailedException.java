package io.quorate.call;

import io.grpc.Status;
import io.quorate.adapter.tls.TlsFailures;

import java.io.IOException;

/** A call to a member got no response, or was refused. The message is human-readable. */
public final class CallFailedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public CallFailedException(Throwable cause) {
        super(describe(Status.fromThrowable(cause)), cause);
    }

    /** The HTTP status with which the console reports this failure. */
    public int httpStatus() {
        return switch (code()) {
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case RESOURCE_EXHAUSTED -> 429;
            default -> 503;
        };
    }

    /** Whether the call failed authentication or authorization. Such a call has had no effect. */
    public boolean isOfAccess() {
        return code() == Status.Code.UNAUTHENTICATED || code() == Status.Code.PERMISSION_DENIED;
    }

    /** Whether the member lacks the method or the feature, as an older release may. */
    public boolean isUnimplemented() {
        return code() == Status.Code.UNIMPLEMENTED;
    }

    private Status.Code code() {
        return Status.fromThrowable(getCause()).getCode();
    }

    private static String describe(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) return "no answer in time";
        if (status.getCause() != null) {
            return TlsFailures.explain(status.getCause()).orElseGet(() -> root(status.getCause()));
        }
        String why = status.getDescription();
        return why == null ? status.getCode().name() : why.lines().findFirst().orElse("");
    }

    /** The root cause's message. When a connection fails, gRPC's own message says little. */
    private static String root(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) root = root.getCause();
        if (root instanceof IOException) return "no connection";
        return root.getMessage() == null ? root.toString() : root.getMessage();
    }
}
