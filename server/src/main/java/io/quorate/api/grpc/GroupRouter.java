package io.quorate.api.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.AccessControl.Port;
import io.quorate.call.GroupCalls;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Failure;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.DigestsGrpc;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.StandbyGrpc;
import io.quorate.v1.TransactionsGrpc;
import io.quorate.v1.UsersGrpc;
import io.quorate.v1.WatchGrpc;
import io.quorate.wire.GroupHeader;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Routes each call to the services of the group that it names. On the loop. */
final class GroupRouter {

    /** The services of the API, which both ports have. */
    static final List<ServiceDescriptor> SERVICES =
            List.of(
                    KvGrpc.getServiceDescriptor(),
                    KeyspacesGrpc.getServiceDescriptor(),
                    ClientsGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeasesGrpc.getServiceDescriptor(),
                    HistoryGrpc.getServiceDescriptor(),
                    TransactionsGrpc.getServiceDescriptor(),
                    LocksGrpc.getServiceDescriptor(),
                    ElectionsGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    GroupsGrpc.getServiceDescriptor(),
                    StandbyGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    DigestsGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    UsersGrpc.getServiceDescriptor(),
                    RolesGrpc.getServiceDescriptor());

    private record GroupHandlers(
            GroupCalls calls,
            Map<String, ServerCallHandler<?, ?>> forClients,
            Map<String, ServerCallHandler<?, ?>> forPeers) {}

    private final ServiceContext context;

    private final Map<GroupId, GroupHandlers> groups = new HashMap<>();

    GroupRouter(ServiceContext context) {
        this.context = context;
    }

    void add(GroupId group, GroupCalls calls) {
        groups.put(
                group,
                new GroupHandlers(
                        calls, handlers(calls, calls.atClientPort()), handlers(calls, List.of())));
    }

    private static Map<String, ServerCallHandler<?, ?>> handlers(
            GroupCalls calls, List<ServerInterceptor> before) {
        Map<String, ServerCallHandler<?, ?>> handlers = new HashMap<>();
        for (ServerServiceDefinition service : calls.services()) {
            for (var method : ServerInterceptors.intercept(service, before).getMethods()) {
                handlers.put(
                        method.getMethodDescriptor().getFullMethodName(),
                        method.getServerCallHandler());
            }
        }
        return handlers;
    }

    void remove(GroupId group) {
        groups.remove(group).calls().stop();
    }

    void stop() {
        groups.values().forEach(group -> group.calls().stop());
    }

    /** All services of the API, for one listener. */
    List<ServerServiceDefinition> services(Port port) {
        List<ServerServiceDefinition> services = new ArrayList<>();
        for (ServiceDescriptor descriptor : SERVICES) {
            var service = ServerServiceDefinition.builder(descriptor);
            for (MethodDescriptor<?, ?> method : descriptor.getMethods()) {
                service.addMethod(method, (call, headers) -> start(port, call, headers));
            }
            services.add(service.build());
        }
        return services;
    }

    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    private <Q, A> ServerCall.Listener<Q> start(
            Port port, ServerCall<Q, A> call, Metadata headers) {
        ServerCallHandler<?, ?> handler;
        try {
            handler =
                    handler(port, groupOf(headers), call.getMethodDescriptor().getFullMethodName());
        } catch (StatusRuntimeException refusal) {
            call.close(refusal.getStatus(), refusal.getTrailers());
            return new ServerCall.Listener<>() {};
        }
        return ((ServerCallHandler<Q, A>) handler).startCall(call, headers);
    }

    /** The group of a call. Throws the call's status if the header is invalid. */
    static GroupId groupOf(Metadata headers) {
        String number = headers.get(GroupHeader.KEY);
        try {
            return number == null ? GroupId.FIRST : new GroupId(Integer.parseInt(number));
        } catch (IllegalArgumentException noNumber) {
            throw GrpcErrors.invalid("the header quorate-group is no number from 1 to 2^31 - 1");
        }
    }

    private ServerCallHandler<?, ?> handler(Port port, GroupId group, String method) {
        GroupHandlers handlersOfGroup = groups.get(group);
        if (handlersOfGroup == null) throw notHosted(group);
        var handler =
                (port == Port.CLIENTS ? handlersOfGroup.forClients() : handlersOfGroup.forPeers())
                        .get(method);
        if (handler != null) return handler;
        if (context.localGroups().directory().find(group).flatMap(KeyspaceLocation::ring).isEmpty())
            new GrpcErrors(context.links().directory(), group).requireFirstGroup();
        throw KeyspaceErrors.needsConsensus(method.substring(method.lastIndexOf('.') + 1));
    }

    /** A group that this node does not know may be newer than its directory. */
    private StatusRuntimeException notHosted(GroupId group) {
        if (context.localGroups().directory().hasEnded(group)) return KeyspaceErrors.deleted();
        return new GrpcErrors(context.links().directory(), group)
                .of(new Failure.NotLeader(Optional.empty()));
    }
}
