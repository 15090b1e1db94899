package io.quorate.adapter.grpc.client;

import io.grpc.Status;
import io.quorate.adapter.tls.TlsFailures;

import java.io.IOException;

/** A call to a member got no response, or was refused. The message is for people. */
public final class CallFailedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    CallFailedException(Throwable cause) {
        super(describe(Status.fromThrowable(cause)), cause);
    }

    private static String describe(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) return "no answer in time";
        if (status.getCause() != null) {
            return TlsFailures.explain(status.getCause()).orElseGet(() -> root(status.getCause()));
        }
        String why = status.getDescription();
        return why == null ? status.getCode().name() : why.lines().findFirst().orElse("");
    }

    /** When a connection fails, gRPC's own message says little, and its cause has the reason. */
    private static String root(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) root = root.getCause();
        if (root instanceof IOException) return "no connection";
        return root.getMessage() == null ? root.toString() : root.getMessage();
    }
}
