package io.quorate.api.grpc;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.quorate.api.LocalClient;
import io.quorate.api.MethodSpecs;
import io.quorate.api.MultiplexService;
import io.quorate.api.admin.ServiceContext;
import io.quorate.api.etcd.EtcdApi;
import io.quorate.api.etcd.EtcdMethods;
import io.quorate.api.etcd.KeyspacePorts;
import io.quorate.auth.AccessControl;
import io.quorate.call.CallTracerFactory;
import io.quorate.call.GrpcErrors;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.MemoryLimiter;
import io.quorate.call.memory.RequestMarshaller;
import io.quorate.call.memory.RequestStreams;
import io.quorate.call.memory.UnauthenticatedLimiter;
import io.quorate.peer.NodeCertificateCheck;
import io.quorate.peer.PeerService;
import io.quorate.transport.ConnectionTracker;
import io.quorate.transport.PeerReadAhead;
import io.quorate.v1.AccessPolicy;
import io.quorate.wire.AuthorizationHeader;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What each port serves, and the order in which interceptors see a call there. Each list of
 * interceptors below begins with the one that sees the call first.
 */
final class PortServices {

    /** Makes calls to the client port's services without a socket, for HTTP and the console. */
    final LocalClient localClient;

    final MultiplexService multiplexer;

    private final ServiceContext context;
    private final NodeApi api;
    private final RequestStreams streams;
    private final MemoryLimiter ownMemory;
    private final MemoryLimiter etcdMemory;
    private final CallTracerFactory tracing;
    private final ServerStreamTracer.Factory metering;
    private final List<ServerServiceDefinition> forClients = new ArrayList<>();

    PortServices(
            ServiceContext context,
            NodeApi api,
            KeyspacePorts keyspacePorts,
            RequestStreams streams) {
        this.context = context;
        this.api = api;
        this.streams = streams;
        var errors = new GrpcErrors(context.links().directory());
        ownMemory = new MemoryLimiter(context.memory(), errors, MethodSpecs::isReadOnly);
        etcdMemory = new MemoryLimiter(context.memory(), errors, EtcdMethods::isReadOnly);
        tracing = new CallTracerFactory(context.calls());
        metering = CallMeter.factory(context.memory(), context.loop());
        addClientServices(keyspacePorts);
        localClient = new LocalClient(context.loop(), forClients, List.of(tracing, metering));
        multiplexer = new MultiplexService(localClient, errors);
        forClients.add(
                intercepted(
                        multiplexer.service(),
                        keyspacePorts,
                        limiterOfUndispatched(context.access()),
                        ownMemory));
    }

    private void addClientServices(KeyspacePorts keyspacePorts) {
        UnauthenticatedLimiter unauthenticated = limiterOfOwnApi(context.access());
        List<ServiceDescriptor> own = new ArrayList<>(MethodSpecs.SERVICES);
        api.grpcServices.forEach(service -> own.add(service.getServiceDescriptor()));
        for (ServiceDescriptor service : own) {
            boolean isHealth = service.getName().equals(HealthGrpc.SERVICE_NAME);
            forClients.add(
                    intercepted(
                            api.dispatcher.bind(AccessControl.Port.CLIENTS, service),
                            isHealth ? api.etcd.healthOfTenants() : keyspacePorts,
                            unauthenticated,
                            ownMemory));
        }
        for (ServerServiceDefinition service :
                api.etcd.services(
                        AccessControl.Port.CLIENTS,
                        List.of(limiterOfUndispatched(context.access()), etcdMemory)))
            forClients.add(RequestMarshaller.useIn(service));
    }

    private static ServerServiceDefinition intercepted(
            ServerServiceDefinition service, ServerInterceptor... inOrder) {
        return RequestMarshaller.useIn(ServerInterceptors.interceptForward(service, inOrder));
    }

    /**
     * Builds the gRPC server of the client port. The {@link RequestStreams} interceptor sees each
     * call before the other interceptors do.
     */
    Server buildForClients(NettyServerBuilder builder) {
        Server server =
                builder.addStreamTracerFactory(tracing)
                        .addStreamTracerFactory(metering)
                        .intercept(streams)
                        .addServices(forClients)
                        .build();
        tracing.setServices(server.getServices());
        return server;
    }

    /**
     * Builds the peer port's server, which first checks each caller's certificate. It serves the
     * links between members, and the calls that members forward.
     */
    Server buildForPeers(
            NettyServerBuilder builder, PeerService links, ConnectionTracker connections) {
        builder.addStreamTracerFactory(CallMeter.ofForwarded(context.memory(), context.loop()))
                .intercept(new NodeCertificateCheck())
                .addService(
                        ServerInterceptors.interceptForward(
                                links,
                                context.access().linkGuard(),
                                new PeerReadAhead(connections)));
        for (ServiceDescriptor service : MethodSpecs.SERVICES) {
            var forwarded =
                    RequestMarshaller.useIn(api.dispatcher.bind(AccessControl.Port.PEERS, service));
            builder.addService(ServerInterceptors.interceptForward(forwarded, streams, ownMemory));
        }
        for (ServerServiceDefinition service :
                api.etcd.services(AccessControl.Port.FORWARDED_ETCD, List.of(streams, etcdMemory)))
            builder.addService(RequestMarshaller.useIn(service));
        return builder.build();
    }

    /**
     * Creates the interceptor that limits the memory used by unauthenticated callers of Quorate's
     * API. The limit covers only the methods that need no login. All other methods refuse an
     * unauthenticated caller before reading the request.
     */
    private static UnauthenticatedLimiter limiterOfOwnApi(AccessControl access) {
        return new UnauthenticatedLimiter(
                (call, headers) ->
                        access.rights().first().isEnabled()
                                && MethodSpecs.of(call.getMethodDescriptor()).policy()
                                        == AccessPolicy.ACCESS_OPEN
                                && access.isUnauthenticated(
                                        call,
                                        Optional.ofNullable(headers.get(AuthorizationHeader.KEY))),
                (_, _, then) -> then.run());
    }

    /**
     * Creates the interceptor that limits the memory used by unauthenticated callers of two
     * services: etcd's API, and {@code MultiplexService}, which carries many request streams in one
     * gRPC stream. Both services read a request before they authenticate its caller.
     */
    private static UnauthenticatedLimiter limiterOfUndispatched(AccessControl access) {
        return new UnauthenticatedLimiter(
                (call, headers) ->
                        access.rights().first().isEnabled()
                                && access.isUnauthenticated(call, EtcdApi.authorization(headers)),
                (call, headers, then) -> access.verify(call, EtcdApi.authorization(headers), then));
    }
}
