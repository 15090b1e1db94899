package io.quorate.api.grpc;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.quorate.api.GroupCalls;
import io.quorate.api.admin.AdminServices;
import io.quorate.api.admin.LocalGroups;
import io.quorate.api.admin.MaintenanceService;
import io.quorate.api.admin.ServedGroup;
import io.quorate.api.admin.ServiceContext;
import io.quorate.api.admin.SnapshotReads;
import io.quorate.api.admin.SnapshotSource;
import io.quorate.api.etcd.EtcdApi;
import io.quorate.api.etcd.EtcdGroup;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.kv.KvService;
import io.quorate.api.kv.MultiTxns;
import io.quorate.api.kv.Pipelines;
import io.quorate.api.lease.ClientsService;
import io.quorate.api.lease.LeasesService;
import io.quorate.api.lock.LocksService;
import io.quorate.api.ring.RingKeyspaceService;
import io.quorate.api.ring.RingKvService;
import io.quorate.api.ring.RingResponses;
import io.quorate.api.ring.ServedRing;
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
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.UsersGrpc;
import io.quorate.v1.WatchGrpc;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Assembles the gRPC services of one consensus group, or of one quorum keyspace (a ring). */
final class GroupServices {

    final GroupCalls calls;

    /** The root user's account. Empty unless this is group 1, which stores the accounts. */
    Optional<RootAccount> root = Optional.empty();

    private final ServiceContext node;
    private final GroupContext context;
    private final AdminServices admin;

    GroupServices(
            ServiceContext node,
            ForwardingChannels channels,
            WireEventCache events,
            SnapshotReads backups,
            ServedGroup group) {
        this.node = node;
        this.context = contextOf(node, group);
        this.admin = new AdminServices(node, group, context, channels, backups);
        LocalGroups local = node.localGroups();
        Supplier<Optional<Member>> otherLeader =
                () -> node.links().otherLeader(group.engineView()).filter(channels::canDial);
        var pipelines = new Pipelines(context, node.loop(), node.memory());
        var multiTxns =
                new MultiTxns(
                        context,
                        local.firstState(),
                        local::directory,
                        node.access().sync(),
                        local.txns());
        var leases = new LeasesService(context, group.state());
        var locks = new LocksService(context, group.watches(), System::nanoTime);
        var watches =
                new WatchService(
                        context, group.watches(), context.reads().responseBudget(), events);
        List<ServerServiceDefinition> services = new ArrayList<>(admin.services());
        Collections.addAll(
                services,
                KvGrpc.bindService(new KvService(context, pipelines, multiTxns)),
                WatchGrpc.bindService(watches),
                LeasesGrpc.bindService(leases),
                ClientsGrpc.bindService(new ClientsService(context.writes())),
                LocksGrpc.bindService(locks),
                ElectionsGrpc.bindService(locks));
        if (group.id().isFirst())
            services.addAll(
                    userServices(
                            group,
                            () ->
                                    otherLeader
                                            .get()
                                            .flatMap(leader ->
                                                    channels.channelTo(
                                                            leader.id(), leader.address()))));
        Runnable stop =
                () -> {
                    pipelines.stop();
                    leases.stop();
                    admin.stop();
                };
        calls = new GroupCalls(services, otherLeader, () -> group.serves(local.directory()), stop);
    }

    /**
     * The services for users and roles. Only the cluster's metadata group (group 1) has them,
     * because it stores the accounts.
     */
    private List<ServerServiceDefinition> userServices(
            ServedGroup first, Supplier<Optional<Channel>> toLeader) {
        var changes = new AccountChanges(node.loop(), context, node.access(), toLeader);
        root = Optional.of(new RootAccount(changes));
        var auth =
                new AuthService(changes, admin.peerPorts(), () -> first.header(context.headers()));
        return List.of(
                AuthGrpc.bindService(auth),
                UsersGrpc.bindService(new UsersService(changes)),
                RolesGrpc.bindService(new RolesService(changes)));
    }

    /** The services of a quorum keyspace. Every member serves them, even one without a replica. */
    static GroupCalls ofRing(
            ServiceContext node, SnapshotReads backups, ServedRing ring, SnapshotSource snapshots) {
        var headers =
                new ResponseHeaders(
                        node.links().self(), ring.id(), node.localGroups()::directory, ring::epoch);
        var failures = new GrpcErrors(node.links().directory(), ring.id());
        MaintenanceService.HeaderSource header =
                (_, then) -> then.accept(headers.ofEpoch(ring.epoch()).build());
        var maintenance = node.maintenance(header, failures, snapshots, ring::checkGivesSnapshots);
        backups.add(maintenance);
        var replies = new RingResponses(ring, headers, failures);
        List<ServerServiceDefinition> services =
                List.of(
                        new RingKvService(replies, node.memory(), node.calls()).bindService(),
                        new RingKeyspaceService(ring, replies).bindService(),
                        MaintenanceGrpc.bindService(maintenance));
        return new GroupCalls(services, Optional::empty, () -> true, maintenance::retire);
    }

    private static GroupContext contextOf(ServiceContext node, ServedGroup group) {
        Supplier<Directory> directory = node.localGroups()::directory;
        var failures = new GrpcErrors(node.links().directory(), group.id());
        var headers =
                new ResponseHeaders(
                                node.links().self(), group.id(), directory, group.state()::epoch)
                        .withFirstRevision(node.localGroups().firstState()::revision);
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

    EtcdGroup.Replica forEtcd(ServedGroup group) {
        return new EtcdGroup.Replica(
                group.id(),
                group.state(),
                group.engineView(),
                group.mailbox(),
                context.reads(),
                calls.serves(),
                group.electionTimeout(),
                () -> group.watches().leaderlessNanos(node.localGroups().scheduler().nowNanos()));
    }

    EtcdApi.Membership membership() {
        return new EtcdApi.Membership(
                admin::clientAddresses,
                () -> node.localGroups().standby().fence().isPresent(),
                () -> node.links().isRemoved() || node.lostDisk().isPresent(),
                node.links().directory()::silenceNanos);
    }
}
