package io.quorate.call;

import io.grpc.MethodDescriptor;

import java.util.Optional;

/** Is notified of the calls that clients make, for the metrics. Called on the loop. */
public interface CallListener {

    /** The label for any method that this server lacks, since clients may send any name. */
    String UNKNOWN = "unknown";

    enum Shape {
        /** One request, one response. */
        UNARY,
        /** A streaming call, which stays open for as long as the client wants. */
        STREAM;

        public static Shape of(MethodDescriptor<?, ?> method) {
            return method.getType() == MethodDescriptor.MethodType.UNARY ? UNARY : STREAM;
        }
    }

    /**
     * A call has ended with this gRPC status code, {@code nanos} after its headers arrived. The
     * service's full name and the method's name may each be {@link #UNKNOWN}.
     */
    void handled(String service, String method, Shape shape, String code, long nanos);

    /**
     * A call has ended whose keyspace, not the default one, was selected by a port, header or home.
     */
    default void handledFor(String keyspace, Shape shape, boolean isOk, long nanos) {}

    /** A large call of a tenant has to wait, because it would slow down other tenants. */
    default void delayedFor(String keyspace) {}

    enum Kind {
        READ,
        WRITE
    }

    /** Pipelined operations were answered together, {@code nanos} after the first one arrived. */
    void pipelined(Kind kind, int operations, long nanos);

    /** The state machine refused a command, with the {@code ErrorReason} that the client gets. */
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

        /** The refusal reason for a gRPC status code; empty if the code alone does not tell it. */
        public static Optional<Refusal> ofCode(String code) {
            return switch (code) {
                case "UNAUTHENTICATED" -> Optional.of(UNAUTHENTICATED);
                case "PERMISSION_DENIED" -> Optional.of(DENIED);
                default -> Optional.empty();
            };
        }
    }

    /** Reports why a call was refused, if the status given to {@link #handled} does not tell. */
    default void refused(Refusal reason) {}
}
