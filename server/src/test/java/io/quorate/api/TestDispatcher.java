package io.quorate.api;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.api.forward.LeaderForwarder;
import io.quorate.api.forward.MemberForwarder;
import io.quorate.api.forward.ReplicaForwarder;
import io.quorate.api.partition.PartitionRouter;
import io.quorate.auth.AccessControl;
import io.quorate.auth.AccessControl.Port;
import io.quorate.call.GrpcErrors;
import io.quorate.call.SilentCallListener;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.peer.TestPeers;
import io.quorate.replica.placement.NodeReports;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** The real dispatcher of a node n2 in cluster 1, whose only group has the services of a test. */
public final class TestDispatcher {

    /** Checks that let every call pass, unless it names another cluster. */
    public static final HeaderChecks NOT_PAUSED =
            new HeaderChecks(1, Optional::empty, _ -> false, () -> 0);

    /** The connection of a client on this machine. */
    public static final Attributes LOOPBACK =
            Attributes.newBuilder()
                    .set(
                            Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1))
                    .build();

    private TestDispatcher() {}

    /** The access control of a node whose users are off. */
    public static AccessControl withoutUsers() {
        return new AccessControl(
                Runnable::run,
                1,
                _ -> {},
                () -> Directory.EMPTY,
                Optional.empty(),
                1,
                InstantSource.system(),
                new SilentCallListener());
    }

    public static Dispatcher of(
            HeaderChecks checks,
            AccessControl access,
            List<ServerServiceDefinition> services,
            Optional<LeaderForwarder> forwarder) {
        EventLoop loop = new EmbeddedChannel().eventLoop();
        var channels =
                new ForwardingChannels(loop, 1, ByteBufAllocator.DEFAULT, PlainPorts.DIALLER);
        var members = new MemberForwarder(channels, new NodeId("n2"), () -> Members.NONE);
        var router =
                new Router(
                        () -> Directory.EMPTY,
                        access.rights(),
                        TestPeers.directory(),
                        members,
                        new ReplicaForwarder(
                                channels,
                                new NodeReports(() -> 0, _ -> false, 1),
                                _ -> Optional.empty(),
                                _ -> false,
                                new NodeId("n1"),
                                () -> Zones.NONE),
                        List.of());
        router.add(GroupId.FIRST, new GroupCalls(services, forwarder, () -> true, () -> {}));
        var partitions =
                new PartitionRouter(
                        () -> Directory.EMPTY,
                        new InnerCalls(loop, router),
                        1,
                        new NodeId("n2"),
                        new GrpcErrors(TestPeers.directory()));
        return new Dispatcher(checks, access, router, partitions);
    }

    /** Starts a call through a dispatcher, which hands it to this handler if it accepts it. */
    public static <Q, A> ServerCall.Listener<Q> start(
            HeaderChecks checks,
            AccessControl access,
            Port port,
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> handler) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        var service =
                ServerServiceDefinition.builder(method.getServiceName())
                        .addMethod(method, handler)
                        .build();
        return of(checks, access, List.of(service), Optional.empty())
                .handler(port, method)
                .startCall(call, headers);
    }
}
