package io.quorate.api;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.quorate.call.GrpcErrors;
import io.quorate.replica.api.Failure;
import io.quorate.v1.MultiplexRequest;
import io.quorate.v1.MultiplexResponse;
import io.quorate.v1.MultiplexerGrpc;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The gRPC service that carries many {@code Kv.Pipeline} calls over one {@link MultiplexedStream}.
 * Each of those calls streams batches of operations to one consensus group. Runs on the event loop.
 *
 * <p>The service is only a transport: each carried call goes through the memory limiter and the
 * {@link Dispatcher}, just as a separate gRPC call would.
 */
public final class MultiplexService {

    final LocalClient local;
    final GrpcErrors errors;
    final Set<MultiplexedStream> streams = new LinkedHashSet<>();

    public MultiplexService(LocalClient local, GrpcErrors errors) {
        this.local = local;
        this.errors = errors;
    }

    /**
     * The gRPC service definition. The caller must wrap it in the memory-limiting interceptor,
     * because this service reads requests before their sender is authenticated.
     */
    public ServerServiceDefinition service() {
        return ServerServiceDefinition.builder(MultiplexerGrpc.getServiceDescriptor())
                .addMethod(MultiplexerGrpc.getMultiplexMethod(), this::open)
                .build();
    }

    private MultiplexedStream open(
            ServerCall<MultiplexRequest, MultiplexResponse> call, Metadata headers) {
        var stream = new MultiplexedStream(this, call, headers);
        streams.add(stream);
        stream.start();
        return stream;
    }

    /**
     * Ends each multiplexed stream, once the {@code Kv.Pipeline} calls that it carries have sent
     * their pending results.
     */
    public void stop() {
        for (MultiplexedStream stream : List.copyOf(streams))
            stream.endWith(errors.of(new Failure.ShuttingDown()));
    }
}
