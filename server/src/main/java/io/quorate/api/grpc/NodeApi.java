package io.quorate.api.grpc;

import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.EventLoop;
import io.quorate.adapter.tls.TlsDialler;
import io.quorate.api.Dispatcher;
import io.quorate.api.HeaderChecks;
import io.quorate.api.ReplicaLocator;
import io.quorate.api.Router;
import io.quorate.api.admin.LocalGroups;
import io.quorate.api.admin.ServedGroup;
import io.quorate.api.admin.ServiceContext;
import io.quorate.api.admin.SnapshotReads;
import io.quorate.api.admin.SnapshotSource;
import io.quorate.api.etcd.EtcdApi;
import io.quorate.api.etcd.KeyspacePorts;
import io.quorate.api.forward.Forwarder;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.api.partition.PartitionSplitter;
import io.quorate.api.ring.ServedRing;
import io.quorate.api.users.RootAccount;
import io.quorate.api.watch.WireEventCache;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.peer.LocalNodeInfo;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Assembles the parts of a node that handle clients' calls: the {@link Dispatcher} checks each
 * call, the {@link Router} chooses where the call is served, and {@link EtcdApi} translates etcd's
 * calls. Registers the services of each of the node's groups with these parts. Runs on the event
 * loop.
 */
public final class NodeApi {

    /** The size limit of the cache of encoded events, which all groups' watches share. */
    public static final int WIRE_EVENT_BYTES_MAX = 2 << 20;

    /** Both versions of gRPC reflection, because many tools still ask only for v1alpha. */
    @SuppressWarnings("deprecation")
    private static final List<ServerServiceDefinition> REFLECTION =
            List.of(
                    ProtoReflectionServiceV1.newInstance().bindService(),
                    ProtoReflectionService.newInstance().bindService());

    final ForwardingChannels channels;
    final Dispatcher dispatcher;
    final EtcdApi etcd;

    /** gRPC's own services, which belong to no group: reflection and the health check. */
    final List<ServerServiceDefinition> grpcServices = new ArrayList<>(REFLECTION);

    private final ServiceContext context;
    private final HealthService health = new HealthService();
    private final SnapshotReads backups = new SnapshotReads();
    private final WireEventCache events = new WireEventCache(WIRE_EVENT_BYTES_MAX);
    private final PartitionSplitter partitions;
    private volatile Optional<RootAccount> root = Optional.empty();

    NodeApi(
            ServiceContext context,
            TlsDialler tls,
            KeyspacePorts keyspacePorts,
            String etcdVersion) {
        this.context = context;
        EventLoop loop = context.loop();
        LocalNodeInfo self = context.links().self();
        var errors = new GrpcErrors(context.links().directory());
        grpcServices.add(health.bind());
        channels = new ForwardingChannels(loop, self.clusterId(), context.memory().buffers(), tls);
        ReplicaLocator replicas = newReplicaLocator();
        var forwarder =
                new Forwarder(
                        channels, context.links().directory(), self.node(), replicas::isStale);
        partitions =
                new PartitionSplitter(
                        context.localGroups()::directory,
                        loop,
                        forwarder,
                        self.clusterId(),
                        self.node(),
                        errors);
        dispatcher =
                new Dispatcher(
                        newHeaderChecks(errors), context.access(), newRouter(replicas), forwarder);
        etcd =
                new EtcdApi(
                        loop,
                        self,
                        dispatcher,
                        keyspacePorts,
                        context.memory().responses(),
                        etcdVersion,
                        context.diskBytes());
    }

    private ReplicaLocator newReplicaLocator() {
        LocalGroups local = context.localGroups();
        return new ReplicaLocator(
                context.links().self().node(),
                local.placement().reports(),
                context.links()::connectedMember,
                local.standby()::isFar,
                () -> local.directory().zones());
    }

    private Router newRouter(ReplicaLocator replicas) {
        LocalGroups local = context.localGroups();
        return new Router(
                local::directory,
                () -> local.groups().get().getFirst().engineView().members(),
                context.access().rights(),
                context.links().directory(),
                replicas,
                partitions,
                Stream.concat(grpcServices.stream(), Stream.of(backups.bind())).toList());
    }

    private HeaderChecks newHeaderChecks(GrpcErrors errors) {
        return new HeaderChecks(
                context.links().self().clusterId(),
                () -> context.lostDisk().map(errors::of),
                context.localGroups().standby()::isBefore,
                context.pausedNanos());
    }

    /** Starts serving a consensus group. Call on the event loop. */
    public void serve(ServedGroup group) {
        context.access().add(group.id(), group.state());
        if (group.id().isFirst()) context.access().follow(group.engineView());
        var services = new GroupServices(context, channels, events, backups, group);
        if (services.root.isPresent()) root = services.root;
        dispatcher.router().add(group.id(), services.calls);
        if (group.id().isFirst()) etcd.serveFirst(services.forEtcd(group), services.membership());
        else etcd.serve(services.forEtcd(group));
    }

    /** Starts serving a quorum keyspace. Call on the event loop. */
    public void serve(ServedRing ring, SnapshotSource snapshots) {
        dispatcher.router().add(ring.id(), GroupServices.ofRing(context, backups, ring, snapshots));
    }

    /** Stops serving a group that was deleted or has moved. Call on the event loop. */
    public void drop(GroupId group) {
        etcd.drop(group);
        dispatcher.remove(group);
        context.access().remove(group);
    }

    /** The root account. Throws until group 1, which stores accounts, has started. Thread-safe. */
    public RootAccount root() {
        return root.orElseThrow();
    }

    public long mergeKeysRead() {
        return partitions.mergeKeysRead();
    }

    public HealthService health() {
        return health;
    }

    /** Ends the open streams after their pending responses. */
    void stop() {
        dispatcher.stop();
        backups.stop();
    }
}
