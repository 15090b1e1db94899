package io.quorate.call;

import io.grpc.Status;
import io.quorate.adapter.tls.TlsFailures;

import java.io.IOException;

/** A call to a member got no response, or was refused. The message is human-readable. */
public final class CallFailedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The failures that the console tells apart. */
    public enum Kind {
        UNAUTHENTICATED,
        DENIED,
        OVERLOADED,
        OTHER
    }

    public CallFailedException(Throwable cause) {
        super(describe(Status.fromThrowable(cause)), cause);
    }

    public Kind kind() {
        return switch (Status.fromThrowable(getCause()).getCode()) {
            case UNAUTHENTICATED -> Kind.UNAUTHENTICATED;
            case PERMISSION_DENIED -> Kind.DENIED;
            case RESOURCE_EXHAUSTED -> Kind.OVERLOADED;
            default -> Kind.OTHER;
        };
    }

    /** Whether the call failed authentication or authorization. Such a call has had no effect. */
    public boolean isOfAccess() {
        return kind() == Kind.UNAUTHENTICATED || kind() == Kind.DENIED;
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
