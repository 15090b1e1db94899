package io.quorate.api.admin;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.api.group.GroupContext;
import io.quorate.peer.PeerDirectory;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.DiagnosticsGrpc;
import io.quorate.v1.DigestsGrpc;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.LoadingGrpc;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.PlacementGrpc;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.StandbyGrpc;
import io.quorate.v1.TransactionsGrpc;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Assembles the administrative services of one consensus group. Runs on the event loop. */
public final class AdminServices {

    private final List<ServerServiceDefinition> services = new ArrayList<>();
    private final GroupContext context;
    private final StatusBuilder status;
    private final MaintenanceService maintenance;
    private final NameRelease names;
    private final PeerPortCheck peerPorts;

    /**
     * Creates the services. Some safety checks and reports poll the other members, and use {@code
     * channels} to do so.
     */
    public AdminServices(
            ServiceContext node,
            ServedGroup group,
            GroupContext context,
            ForwardingChannels channels,
            SnapshotReads snapshots) {
        this.context = context;
        LocalGroups local = node.localGroups();
        var surveyor = new ClusterSurveyor(node, channels, context.failures());
        var versions = new VersionChecks(group.state(), local.firstState());
        var groups = new GroupsService(node.links(), local);
        status = new StatusBuilder(node.links(), context.headers(), group, local);
        maintenance =
                node.maintenance(this::withHeader, context.failures(), group.snapshots(), () -> {});
        snapshots.add(maintenance);
        names = new NameRelease(group.id(), node.loop());
        peerPorts = new PeerPortCheck(group, context.failures(), surveyor);
        var checks = new MembershipSafetyChecks(context, group, local, surveyor);
        Collections.addAll(
                services,
                KeyspacesGrpc.bindService(keyspaces(node, group, versions, surveyor)),
                ClusterGrpc.bindService(new ClusterService(context, status, checks)),
                GroupsGrpc.bindService(groups),
                TransactionsGrpc.bindService(new TransactionsService(context, group, local.txns())),
                HistoryGrpc.bindService(
                        new HistoryService(context.writes(), local.firstState()::clusterVersion)),
                LoadingGrpc.bindService(
                        new LoadingService(
                                context, group.state(), local.firstState(), node.access().sync())),
                MaintenanceGrpc.bindService(maintenance),
                DigestsGrpc.bindService(new DigestsService(context)));
        if (!group.id().isFirst()) return;
        Collections.addAll(
                services,
                PlacementGrpc.bindService(new PlacementService(context, group, local, versions)),
                StandbyGrpc.bindService(new StandbyService(context, status, local)),
                DiagnosticsGrpc.bindService(new DiagnosticsService(status, groups, local)));
    }

    private KeyspacesService keyspaces(
            ServiceContext node,
            ServedGroup group,
            VersionChecks versions,
            ClusterSurveyor surveyor) {
        LocalGroups local = node.localGroups();
        PeerDirectory peers = node.links().directory();
        var catalog = new KeyspaceCatalog(group, local);
        return new KeyspacesService(
                context,
                new KeyspacePlacement(
                        group,
                        local,
                        peers,
                        context.failures(),
                        versions,
                        new StoreReservations(group, peers)),
                catalog,
                versions,
                names,
                group,
                surveyor,
                new GroupRecovery(context, group, local),
                new RingRecovery(context, group),
                new PartitionDeletion(context, catalog, node.loop()));
    }

    private void withHeader(StreamObserver<?> call, Consumer<ResponseHeader> then) {
        var level = ReplicaInput.ReadLevel.EVENTUAL;
        context.read(level, call, (_, at) -> then.accept(context.headers().ofRead(at, level)));
    }

    public List<ServerServiceDefinition> services() {
        return services;
    }

    /**
     * Returns the checker that tests whether the members use TLS among themselves. Authentication
     * can be turned on only if they do.
     */
    public PeerPortCheck peerPorts() {
        return peerPorts;
    }

    /**
     * The members and their client addresses. A keyspace can have its own etcd port; if {@code
     * keyspace} is given, the addresses use that port.
     */
    public List<io.quorate.v1.Member> clientAddresses(Optional<String> keyspace) {
        return status.clientAddresses(keyspace);
    }

    /**
     * Tells the services that this node no longer serves their consensus group. Call this when the
     * group or the whole node stops.
     */
    public void stop() {
        maintenance.retire();
        names.ended();
    }
}
