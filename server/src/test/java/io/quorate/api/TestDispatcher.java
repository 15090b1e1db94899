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
import io.quorate.api.forward.Forwarder;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.api.partition.PartitionSplitter;
import io.quorate.auth.AccessControl;
import io.quorate.auth.AccessControl.Port;
import io.quorate.call.GrpcErrors;
import io.quorate.call.SilentCallListener;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.peer.PeerDirectory;
import io.quorate.peer.TestPeers;
import io.quorate.replica.placement.NodeReports;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The real dispatcher of a node n2 in cluster 1, whose groups have the services of a test. */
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

    private static final NodeId SELF = new NodeId("n2");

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

    /** The dispatcher of a node that has only group 1, and leads it. */
    public static Dispatcher of(
            HeaderChecks checks, AccessControl access, List<ServerServiceDefinition> services) {
        EventLoop loop = new EmbeddedChannel().eventLoop();
        var channels =
                new ForwardingChannels(loop, 1, ByteBufAllocator.DEFAULT, PlainPorts.DIALLER);
        Dispatcher dispatcher = of(checks, access, loop, channels, Cluster.ALONE);
        dispatcher
                .router()
                .add(
                        GroupId.FIRST,
                        new GroupCalls(services, Optional::empty, () -> true, () -> {}));
        return dispatcher;
    }

    /** What the node knows of the others. It is connected to all members. */
    public record Cluster(
            Supplier<Directory> directory,
            Supplier<Members> members,
            NodeReports reports,
            Predicate<NodeId> isInOtherSite) {

        public static final Cluster ALONE =
                new Cluster(
                        () -> Directory.EMPTY,
                        () -> Members.NONE,
                        new NodeReports(() -> 0, _ -> false, 1),
                        _ -> false);
    }

    /** The dispatcher of a node that holds no group yet. */
    public static Dispatcher of(
            HeaderChecks checks,
            AccessControl access,
            EventLoop loop,
            ForwardingChannels channels,
            Cluster cluster) {
        PeerDirectory peers = TestPeers.directory();
        var replicas =
                new ReplicaLocator(
                        SELF,
                        cluster.reports,
                        node -> cluster.members.get().find(node),
                        cluster.isInOtherSite,
                        () -> Zones.NONE);
        var forwarder = new Forwarder(channels, peers, SELF, replicas::isStale);
        var router =
                new Router(
                        cluster.directory,
                        cluster.members,
                        access.rights(),
                        peers,
                        replicas,
                        new PartitionSplitter(
                                cluster.directory, loop, forwarder, 1, SELF, new GrpcErrors(peers)),
                        List.of());
        return new Dispatcher(checks, access, router, forwarder);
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
        return of(checks, access, List.of(service)).handler(port, method).startCall(call, headers);
    }
}
