package io.quorate.api.etcd;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.call.GrpcErrors;
import io.quorate.transport.Responses;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Maps each dedicated etcd port to the one keyspace that the port serves. Such a port serves only
 * etcd's API, so this class is also an interceptor that refuses calls to Quorate's own API there.
 */
public final class KeyspacePorts implements ServerInterceptor {

    private final Map<Integer, String> byPort = new HashMap<>();

    public KeyspacePorts(Map<String, InetSocketAddress> addresses) {
        addresses.forEach((keyspace, address) -> byPort.put(address.getPort(), keyspace));
    }

    /** The keyspace of the port at which a call has arrived; empty for the ordinary client port. */
    Optional<String> keyspaceOf(ServerCall<?, ?> call) {
        return !byPort.isEmpty()
                        && call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)
                                instanceof InetSocketAddress local
                ? Optional.ofNullable(byPort.get(local.getPort()))
                : Optional.empty();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return keyspaceOf(call).isEmpty()
                ? next.startCall(call, headers)
                : Responses.refuse(
                        call,
                        GrpcErrors.unsupported(
                                "this port serves only etcd's API: use the member's"
                                        + " client port; not done"));
    }
}
