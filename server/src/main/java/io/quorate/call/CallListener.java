package io.quorate.call;

import java.util.Optional;

/** Is notified of the calls that clients make, for the metrics. Called on the loop. */
public interface CallListener {

    /** The label for any method that this server lacks, since clients may send any name. */
    String UNKNOWN = "unknown";

    CallListener NO_OP =
            new CallListener() {
                @Override
                public void handled(
                        String service, String method, Shape shape, String code, long nanos) {}

                @Override
                public void pipelined(Kind kind, int operations, long nanos) {}

                @Override
                public void commandRejected(String reason) {}
            };

    enum Shape {
        /** One request, one response. */
        UNARY,
        /** A streaming call, which stays open for as long as the client wants. */
        STREAM
    }

    /**
     * A call has ended.
     *
     * @param service its full name, or {@link #UNKNOWN}
     * @param method its name, or {@link #UNKNOWN}
     * @param code the gRPC status code
     * @param nanos the time since its headers arrived
     */
    void handled(String service, String method, Shape shape, String code, long nanos);

    enum Kind {
        READ,
        WRITE
    }

    /**
     * Operations of a pipeline were answered together.
     *
     * @param nanos the time since the first of them arrived
     */
    void pipelined(Kind kind, int operations, long nanos);

    /**
     * The state machine refused a client's command.
     *
     * @param reason the {@code ErrorReason} that the client gets
     */
    void commandRejected(String reason);

    /** A request without a credential was admitted while authentication is on. */
    default void anonymousRequest() {}

    /** Why authentication, authorization, auditing or a per-user limit refused a request. */
    enum Refusal {
        UNAUTHENTICATED,
        DENIED,
        AUDIT_FAILING,
        USER_REQUESTS,
        USER_BYTES,
        USER_CONNECTIONS,
        USER_WATCHES,
        USER_MEMORY;

        /** The refusal that a gRPC status code implies, if it implies exactly one. */
        public static Optional<Refusal> ofCode(String code) {
            return switch (code) {
                case "UNAUTHENTICATED" -> Optional.of(UNAUTHENTICATED);
                case "PERMISSION_DENIED" -> Optional.of(DENIED);
                default -> Optional.empty();
            };
        }
    }

    /**
     * Reports why a call was refused, if the status code passed to {@link #handled} does not tell.
     */
    default void refused(Refusal reason) {}
}
