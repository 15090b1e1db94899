package io.quorate.api.etcd;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.quorate.auth.AccessControl.Port;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Answers gRPC health checks from clients that use a keyspace other than the default keyspace. Such
 * a client is told only whether the consensus group that stores its keyspace is healthy. etcd's
 * HTTP endpoint {@code /health} gives the same answer. Runs on the event loop.
 */
record TenantHealth(Supplier<Optional<EtcdKeyspaces>> keyspaces, KeyspacePorts ports)
        implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (keyspaces.get().isEmpty() || call.getMethodDescriptor().getType() != MethodType.UNARY)
            return next.startCall(call, headers);
        EtcdKeyspaces tenants = keyspaces.get().get();
        EtcdCaller caller = EtcdCaller.of(Port.CLIENTS, call, headers, ports);
        // Use the ordinary health check if the call is for the cluster's default keyspace. A call
        // that names no keyspace is for the caller's default keyspace, and a user can have a
        // personal one. A caller with a node's certificate has none, so do not look one up: the
        // lookup could block on the consensus group that stores the users.
        if (tenants.isOfDefault(caller)
                || (caller.named().isEmpty() && caller.remote().node().isPresent()))
            return next.startCall(call, headers);
        return DeferredListener.after(
                tenants.ofHealthCheck(caller),
                call,
                keyspace ->
                        next.startCall(
                                keyspace.group().isFirst()
                                        ? call
                                        : answering(call, tenants.isHealthy(keyspace)),
                                headers));
    }

    private static <Q, A> ServerCall<Q, A> answering(ServerCall<Q, A> call, boolean isHealthy) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings(
                    "unchecked") // A unary health call always returns a HealthCheckResponse.
            public void sendMessage(A ofFirstGroup) {
                super.sendMessage(
                        (A)
                                HealthCheckResponse.newBuilder()
                                        .setStatus(
                                                isHealthy
                                                        ? ServingStatus.SERVING
                                                        : ServingStatus.NOT_SERVING)
                                        .build());
            }
        };
    }
}
