package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.api.forward.Forwarder;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.api.group.FakeReplica;
import io.quorate.auth.AccessControl;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.GrpcErrors;
import io.quorate.call.SilentCallListener;
import io.quorate.core.NodeId;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.command.Usage;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.ReplicaSetSync;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.planner.DiskUsage;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.placement.NodeReports;
import io.quorate.replica.placement.PlacementMessage;
import io.quorate.transport.TestEventLoop;
import io.quorate.v1.ErrorDetail;
import io.quorate.wire.GroupHeader;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The real dispatcher and router of the node n2, beside three other members on loopback. No member
 * has data: each service only answers with the names of its node and its group.
 */
final class RoutedNode implements AutoCloseable {

    /** What to do when the node catches up with the leader of group 1. */
    Runnable onCatchUp = () -> {};

    final Set<String> inOtherSite = new HashSet<>();

    /** The members that n2 has found dead. */
    final Set<String> dead = ConcurrentHashMap.newKeySet();

    /** The members that take calls and answer none, with what happens once a call waits there. */
    private final Map<String, Runnable> frozen = new ConcurrentHashMap<>();

    private final TestEventLoop loop = new TestEventLoop();
    private final List<Server> others = new ArrayList<>();
    private final Map<Integer, String> leaders = new HashMap<>();
    private final NodeReports reports =
            new NodeReports(() -> 0, node -> !dead.contains(node.name()), 1);
    private final ForwardingChannels channels =
            new ForwardingChannels(loop.loop, 1, ByteBufAllocator.DEFAULT, PlainPorts.DIALLER);
    private final Members members;
    private final AccessControl access;
    private final Dispatcher dispatcher;
    private Directory directory = Directory.EMPTY;

    RoutedNode() throws IOException {
        var addresses = new TreeMap<NodeId, String>(Map.of(new NodeId("n2"), "127.0.0.1:1"));
        for (String id : List.of("n1", "n3", "n4")) addresses.put(new NodeId(id), listen(id));
        members = Members.ofVoters(addresses);
        var state = new KeyValueMachine(new MemoryStore());
        var first = new FakeReplica();
        first.drive(state);
        access =
                new AccessControl(
                        loop.loop,
                        1,
                        input -> {
                            onCatchUp.run();
                            first.post(input);
                            loop.loop.execute(first::turn);
                        },
                        () -> directory,
                        Optional.empty(),
                        1,
                        InstantSource.system(),
                        new SilentCallListener());
        access.add(GroupId.FIRST, state);
        var cluster =
                new TestDispatcher.Cluster(
                        () -> directory,
                        () -> members,
                        reports,
                        node -> inOtherSite.contains(node.name()));
        dispatcher =
                TestDispatcher.of(TestDispatcher.NOT_PAUSED, access, loop.loop, channels, cluster);
        host(1, true);
    }

    private String listen(String id) throws IOException {
        Function<Metadata, String> place =
                headers ->
                        id
                                + " group "
                                + Optional.ofNullable(headers.get(GroupHeader.KEY)).orElse("1");
        Server server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addServices(services(place))
                        .intercept(unlessFrozen(id))
                        .build()
                        .start();
        others.add(server);
        return "127.0.0.1:" + server.getPort();
    }

    private ServerInterceptor unlessFrozen(String id) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                if (!frozen.containsKey(id)) return next.startCall(call, headers);
                loop.loop.execute(frozen.get(id));
                return new ServerCall.Listener<>() {};
            }
        };
    }

    private static List<ServerServiceDefinition> services(Function<Metadata, String> place) {
        List<ServerServiceDefinition> all = new ArrayList<>();
        for (ServiceDescriptor descriptor : MethodSpecs.SERVICES) {
            var service = ServerServiceDefinition.builder(descriptor);
            for (MethodDescriptor<?, ?> method : descriptor.getMethods())
                service.addMethod(method, answering(place));
            all.add(service.build());
        }
        return all;
    }

    private static <Q, A> ServerCallHandler<Q, A> answering(Function<Metadata, String> place) {
        return (call, headers) -> {
            call.request(1);
            return new ServerCall.Listener<>() {
                @Override
                public void onMessage(Q request) {
                    var trailers = new Metadata();
                    trailers.put(Forwarder.ANSWERED, "");
                    call.close(Status.ABORTED.withDescription(place.apply(headers)), trailers);
                }
            };
        };
    }

    /** Lists a keyspace in the directory. Groups get the numbers from 2 on. */
    void add(String keyspace, Route route) {
        directory = directory.with(keyspace(keyspace), route);
    }

    void addPartitions(String keyspace, List<Route.InGroup> partitions) {
        directory = directory.withPartitions(keyspace(keyspace), 0, partitions);
    }

    void delete(String keyspace) {
        directory = directory.without(directory.named(keyspace).orElseThrow().keyspace().id());
    }

    private Keyspace keyspace(String name) {
        return new Keyspace(
                directory.last().value() + 1,
                name,
                1,
                Keyspace.Replication.CONSENSUS,
                KeyspaceLimits.NONE,
                new Usage(0, 0),
                Keyspace.Stage.LIVE);
    }

    /** Gives n2 a replica of a group. A replica that is still being copied takes no calls. */
    void host(int group, boolean takesCalls) {
        dispatcher
                .router()
                .add(
                        new GroupId(group),
                        new GroupCalls(
                                services(_ -> "n2 group " + group),
                                () ->
                                        Optional.ofNullable(leaders.get(group))
                                                .map(NodeId::new)
                                                .flatMap(members::find),
                                () -> takesCalls,
                                () -> {}));
    }

    /** Makes another member the leader of a group, as n2's replica and the member's report say. */
    void elect(int group, String leader) {
        leaders.put(group, leader);
        var leadership =
                new PlacementMessage.Leadership(
                        1,
                        Optional.empty(),
                        0,
                        0,
                        ReplicaSetSync.Progress.WAITING,
                        new TreeSet<>());
        var replica = new PlacementMessage.ReplicaReport(0, Optional.of(leadership));
        reports.add(
                new NodeId(leader),
                new PlacementMessage.Report(
                        DiskUsage.UNKNOWN,
                        true,
                        new TreeMap<>(Map.of(new GroupId(group), replica))));
    }

    /** Lets a member report that it knows no leader, as when it is cut off from the others. */
    void cutOff(String member) {
        reports.add(
                new NodeId(member),
                new PlacementMessage.Report(DiskUsage.UNKNOWN, false, new TreeMap<>()));
    }

    /** Freezes a group's leader. Once a call waits there, n2 learns of its death and successor. */
    void freezeLeader(int group, String leader, String successor) {
        elect(group, leader);
        frozen.put(
                leader,
                () -> {
                    dead.add(leader);
                    elect(group, successor);
                });
    }

    /** Where n2 runs a call of etcd's API for a keyspace with a group of its own. */
    Router.EtcdRoute routeEtcd(String keyspace, boolean needsReplica) {
        var location = directory.named(keyspace).orElseThrow();
        var selected =
                new SelectedKeyspace(location.keyspace().id(), keyspace, location.group(), false);
        return dispatcher.router().routeEtcd(selected, needsReplica);
    }

    void stop() {
        loop.run(dispatcher::stop);
    }

    /**
     * Makes a call. Returns the node and group that have served it, or the reason of its refusal.
     */
    <Q, A> String call(Port port, MethodDescriptor<Q, A> method, Q request, Metadata headers)
            throws InterruptedException {
        BlockingQueue<StatusRuntimeException> ends = new LinkedBlockingQueue<>();
        var client =
                new LocalCall.Caller<A>() {
                    @Override
                    public void received(A response) {}

                    @Override
                    public void ended(Optional<StatusRuntimeException> failure) {
                        ends.add(failure.orElseThrow());
                    }
                };
        var call =
                new LocalCall<>(
                        loop.loop,
                        Context.ROOT,
                        TestDispatcher.LOOPBACK,
                        method,
                        List.of(),
                        client);
        loop.run(() -> call.start(dispatcher.handler(port, method), headers, List.of(request)));
        StatusRuntimeException end = ends.poll(30, TimeUnit.SECONDS);
        assertNotNull(end, "no answer within 30 s");
        if (end.getTrailers().containsKey(Forwarder.ANSWERED))
            return end.getStatus().getDescription();
        ErrorDetail detail = GrpcErrors.detailOf(end);
        return (detail.getReason() + " " + detail.getLeader().getNode()).strip();
    }

    @Override
    public void close() {
        loop.run(channels::close);
        others.forEach(Server::shutdownNow);
        access.stop();
        loop.close();
    }
}
