package io.quorate.api.grpc;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.GroupCalls;
import io.quorate.api.etcd.EtcdApi;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.api.forward.LeaderForwarder;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.kv.KvService;
import io.quorate.api.kv.MultiTxns;
import io.quorate.api.kv.Pipelines;
import io.quorate.api.lock.ElectionsService;
import io.quorate.api.lock.LockContext;
import io.quorate.api.lock.LocksService;
import io.quorate.api.users.AccountChanges;
import io.quorate.api.users.AuthService;
import io.quorate.api.users.RolesService;
import io.quorate.api.users.RootAccount;
import io.quorate.api.users.UsersService;
import io.quorate.api.watch.WatchService;
import io.quorate.api.watch.WireEventCache;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Member;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.v1.ResponseHeader;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

final class GroupServices implements GroupCalls {

    private final ServiceContext node;
    private final GroupContext context;
    private final Pipelines pipelines;
    private final MaintenanceService maintenance;
    private final KeyspacePlacement placement;
    private final LeasesService leases;
    private final LeaderForwarder leaderForwarder;
    private final StatusBuilder description;
    private final List<BindableService> services = new ArrayList<>();
    private Optional<RootAccount> root = Optional.empty();

    GroupServices(
            ServiceContext node,
            ForwardingChannels channels,
            WireEventCache events,
            ServedGroup group) {
        this.node = node;
        this.context = contextOf(node, group);
        EventLoop loop = node.loop();
        LocalGroups local = node.localGroups();
        GrpcErrors failures = context.failures();
        Supplier<Optional<Member>> otherLeader = () -> node.links().otherLeader(group.engineView());

        description = new StatusBuilder(node.links(), context.headers(), group, local);
        pipelines = new Pipelines(context, loop, node.memory());
        maintenance = node.maintenance(this::withHeader, failures, group.snapshots(), () -> {});
        placement = new KeyspacePlacement(node, group, failures);
        leaderForwarder = new LeaderForwarder(channels, otherLeader, failures);
        leases = new LeasesService(context, group.state());
        var multiTxns =
                new MultiTxns(
                        context,
                        local.firstState(),
                        local::directory,
                        node.access().sync(),
                        local.txns());
        var locks = new LockContext(context, group.watches(), System::nanoTime);
        var groups = new GroupsService(node.links(), local);
        var surveyor = new ClusterSurveyor(node, channels, groups, failures);
        var checks = new MembershipSafetyChecks(context, group, local, surveyor);
        var recovery = new RingRecovery(context, group, surveyor);
        Collections.addAll(
                services,
                new KvService(context, pipelines, multiTxns),
                new TransactionsService(context, group, local.txns()),
                new KeyspacesService(context, placement, recovery),
                new ClientsService(context.writes()),
                new WatchService(context, group.watches(), node.memory().responses(), events),
                leases,
                new HistoryService(context.writes(), local.firstState()::clusterVersion),
                new LocksService(locks),
                new ElectionsService(locks),
                new ClusterService(context, description, checks),
                groups,
                maintenance,
                new DigestsService(context));
        if (!group.id().isFirst()) return;

        // Only the metadata group (group 1) gets the services below: users, roles, standby sites.
        Function<Member, Optional<Channel>> dial =
                leader -> channels.channelTo(leader.id(), leader.address());
        var changes =
                new AccountChanges(
                        loop, context, node.access(), () -> otherLeader.get().flatMap(dial));
        root = Optional.of(new RootAccount(changes));
        var peerPorts = new PeerPortCheck(group, failures, surveyor);
        services.add(new AuthService(changes, peerPorts, () -> group.header(context.headers())));
        services.add(new UsersService(changes));
        services.add(new RolesService(changes));
        services.add(new StandbyService(context, description));
    }

    private static GroupContext contextOf(ServiceContext node, ServedGroup group) {
        Supplier<Directory> directory = node.localGroups()::directory;
        var failures = new GrpcErrors(node.links().directory(), group.id());
        var headers =
                new ResponseHeaders(
                        node.links().self(), group.id(), directory, group.state()::epoch);
        Supplier<Directory> routes = group.id().isFirst() ? directory : () -> Directory.EMPTY;
        ReplicaMailbox mailbox = group.mailbox();
        var names =
                new KeyspaceResolver(
                        mailbox::post,
                        failures,
                        name -> group.keyspace(name, routes.get()),
                        routes);
        return GroupContext.of(
                mailbox, names, headers, failures, node.calls(), node.pool(), node.memory());
    }

    private void withHeader(StreamObserver<?> call, Consumer<ResponseHeader> then) {
        var level = ReplicaInput.ReadLevel.EVENTUAL;
        context.read(level, call, (_, at) -> then.accept(context.headers().ofRead(at, level)));
    }

    EtcdApi.FirstGroup forEtcd(ServedGroup first) {
        return new EtcdApi.FirstGroup(
                first.state(),
                first.engineView(),
                first.mailbox(),
                context.reads(),
                description::clientAddresses,
                () -> node.localGroups().standby().fence().isPresent(),
                () -> node.links().isRemoved() || node.lostDisk().isPresent());
    }

    /** The root user's account. Empty unless this is group 1. */
    Optional<RootAccount> root() {
        return root;
    }

    @Override
    public List<ServerServiceDefinition> services() {
        return services.stream().map(BindableService::bindService).toList();
    }

    @Override
    public Optional<LeaderForwarder> forwarder() {
        return Optional.of(leaderForwarder);
    }

    @Override
    public void stop() {
        leaderForwarder.stop();
        pipelines.stop();
        maintenance.stop();
        leases.stop();
        placement.ended();
    }
}
