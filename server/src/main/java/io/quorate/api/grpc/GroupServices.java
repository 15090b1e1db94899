package io.quorate.api.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.netty.channel.EventLoop;
import io.quorate.api.GroupCalls;
import io.quorate.api.etcd.EtcdApi;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.api.forward.LeaderForwarder;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ViewReads;
import io.quorate.api.kv.KvService;
import io.quorate.api.kv.MultiTxns;
import io.quorate.api.kv.Pipelines;
import io.quorate.api.lock.ElectionsService;
import io.quorate.api.lock.LockContext;
import io.quorate.api.lock.LocksService;
import io.quorate.api.users.RootAccount;
import io.quorate.api.watch.WatchService;
import io.quorate.api.watch.WireEventCache;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.directory.Directory;
import io.quorate.peer.GrpcPeers;
import io.quorate.replica.api.ReplicaMailbox;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** All services of one consensus group. */
final class GroupServices implements GroupCalls {

    private final GrpcPeers peers;
    private final Pipelines pipelines;
    private final MaintenanceService maintenance;
    private final KeyspacePlacement placement;
    private final LeasesService leases;
    private final LeaderForwarder leaderForwarder;
    private final Optional<AccountServices> accounts;
    private final ViewReads reads;
    private final LocalGroups localGroups;
    private final StatusBuilder description;
    private final List<BindableService> services = new ArrayList<>();

    GroupServices(
            ServiceContext node,
            ForwardingChannels channels,
            WireEventCache events,
            ServedGroup group) {
        EventLoop loop = node.loop();
        GrpcPeers links = node.links();
        this.peers = links;
        ReplicaMailbox mailbox = group.mailbox();

        var failures = new GrpcErrors(links.directory(), group.id());
        var headers =
                new ResponseHeaders(
                        links.self(),
                        group.id(),
                        node.localGroups()::directory,
                        group.state()::epoch);
        Supplier<Directory> routes =
                group.id().isFirst() ? node.localGroups()::directory : () -> Directory.EMPTY;
        var names =
                new KeyspaceResolver(
                        mailbox::post,
                        failures,
                        name -> group.keyspace(name, routes.get()),
                        routes);
        var context =
                GroupContext.of(
                        mailbox,
                        names,
                        headers,
                        failures,
                        node.calls(),
                        node.pool(),
                        node.memory());
        reads = context.reads();
        localGroups = node.localGroups();

        var lockContext = new LockContext(context, group.watches(), System::nanoTime);
        description = new StatusBuilder(links, headers, group, node.localGroups());
        pipelines = new Pipelines(context, loop, node.memory());
        maintenance =
                new MaintenanceService(
                        loop,
                        HeaderSource.of(mailbox, headers, failures),
                        failures,
                        group.snapshots(),
                        node.backups().another(),
                        System::nanoTime);
        placement =
                new KeyspacePlacement(loop, group, node.localGroups(), failures, links.directory());
        leaderForwarder =
                new LeaderForwarder(
                        loop,
                        channels,
                        () -> links.otherLeader(group.engineView()),
                        failures,
                        headers.clusterId());
        var groups = new GroupsService(links, node.localGroups());
        var surveyor = new ClusterSurveyor(node, channels, groups, failures);
        var checks = new MembershipSafetyChecks(context, group, node.localGroups(), surveyor);
        leases = new LeasesService(context, group.state());
        services.addAll(
                List.of(
                        new KvService(context, pipelines, multiTxns(node, context)),
                        new TransactionsService(context, group, node.localGroups().txns()),
                        new KeyspacesService(
                                context, placement, new RingRecovery(context, group, surveyor)),
                        new ClientsService(context),
                        new WatchService(
                                context, group.watches(), node.memory().responses(), events),
                        leases,
                        new HistoryService(
                                context, () -> node.localGroups().firstState().clusterVersion()),
                        new LocksService(lockContext),
                        new ElectionsService(lockContext),
                        new ClusterService(context, description, links, checks),
                        groups,
                        maintenance,
                        new DigestsService(context)));
        accounts =
                group.id().isFirst()
                        ? Optional.of(new AccountServices(node, channels, group, context, surveyor))
                        : Optional.empty();
        accounts.ifPresent(its -> services.addAll(its.all()));
        if (group.id().isFirst())
            services.add(new StandbyService(context, group, node.localGroups(), description));
        maintenance.start();
    }

    private static MultiTxns multiTxns(ServiceContext node, GroupContext context) {
        LocalGroups groups = node.localGroups();
        return new MultiTxns(
                context,
                groups.firstState(),
                groups::directory,
                node.access().sync(),
                groups.txns());
    }

    EtcdApi.FirstGroup forEtcd(ServedGroup first) {
        return new EtcdApi.FirstGroup(
                first.state(),
                first.engineView(),
                first.mailbox(),
                reads,
                description::clientAddresses,
                () -> localGroups.standby().fence().isPresent(),
                peers::isRemoved);
    }

    /** The root user's account. Empty unless this is group 1. */
    Optional<RootAccount> root() {
        return accounts.map(AccountServices::root);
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
