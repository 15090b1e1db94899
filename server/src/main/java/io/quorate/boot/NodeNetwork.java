package io.quorate.boot;

import io.quorate.adapter.http.OriginPolicy;
import io.quorate.adapter.loop.BootTimeClock;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.adapter.tls.NodeTls;
import io.quorate.adapter.tls.Port;
import io.quorate.api.admin.LocalGroups;
import io.quorate.api.admin.NodeCondition;
import io.quorate.api.admin.ServiceContext;
import io.quorate.api.grpc.GrpcServers;
import io.quorate.auth.AccessControl;
import io.quorate.auth.audit.AuditFile;
import io.quorate.auth.audit.AuditLog;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.config.KvdVersion;
import io.quorate.boot.config.PlainTextPorts;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.call.CallListener;
import io.quorate.call.RecentLoad;
import io.quorate.call.memory.CallMemory;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.peer.GrpcPeers;
import io.quorate.peer.LocalNodeInfo;
import io.quorate.peer.codec.PeerCodecs;
import io.quorate.replica.history.HistoryRetention;
import io.quorate.replica.node.GroupMailbox;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.node.RemovalGuard;

import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The third stage of building a node: the connections to its peers, its gRPC servers, and what
 * these servers know of its groups. Nothing listens or connects yet.
 */
record NodeNetwork(
        NodeTls tls,
        ServingGate gate,
        GrpcPeers peers,
        GroupReconciler reconciler,
        RemovalGuard removal,
        StandbyWiring standby,
        NodeHealth health,
        RecentLoad load,
        AccessControl access,
        CallMemory memory,
        GrpcServers servers) {

    static NodeNetwork create(
            KvdConfig config,
            NodeTls tls,
            Optional<AuditFile> audit,
            NodeStorage storage,
            NodeThreads threads,
            NodeMetrics metrics,
            RecentEvents events) {
        NodeLoop loop = threads.loop();
        GroupScheduler scheduler = loop.scheduler();
        ReplicaRegistry replicas = threads.replicas();
        var gate = new ServingGate(config, storage, scheduler, threads.eventLoop(), events);
        var peers =
                new GrpcPeers(
                        threads.eventLoop(),
                        tls.toPeers(),
                        identity(config, storage),
                        new GroupMailbox(loop, GroupId.FIRST, () -> replicas.first().status()),
                        storage.first().state()::clusterVersion,
                        PeerCodecs.ALL,
                        storage.directory().knownPeers()::register,
                        gate.lostDiskGuard(),
                        metrics.peers(),
                        movedTo(config));
        peers.directory().clocks().countTimeBy(BootTimeClock.ofThisMachine());
        metrics.watchClock(peers.directory().clocks()::ownOffset);
        var reconciler =
                new GroupReconciler(
                        config.id(),
                        storage.roster().directory(),
                        scheduler,
                        replicas::setRoster,
                        peers.directory()::zones,
                        new PlacementWiring(config, threads, peers));
        RemovalGuard removal = gate.removalGuard(reconciler);
        peers.reportTo(removal);
        var standby = new StandbyWiring(config, storage, threads, peers, reconciler, events);
        var health = new NodeHealth(config.id(), replicas, reconciler, scheduler, removal, events);
        var load = new RecentLoad(System.nanoTime(), MetricsWiring.load(metrics));
        CallListener calls = new CallCounter(metrics);
        var access =
                new AccessControl(
                        threads.eventLoop(),
                        config.cluster().id(),
                        input -> loop.post(GroupId.FIRST, input),
                        reconciler::directory,
                        config.users().rightsStaleMax(),
                        config.users().passwordRounds(),
                        InstantSource.system(),
                        calls);
        if (config.users().areRequired()) access.requireUsers();
        config.users().oidc().ifPresent(access::trust);
        access.rights().follow(reconciler.placement().reports());
        var groups =
                new LocalGroups(
                        reconciler,
                        scheduler,
                        standby.driver(),
                        storage.first().state(),
                        () -> replicas.ofKind(HostedGroup.class).map(HostedGroup::served).toList(),
                        () -> replicas.ofKind(HostedRing.class).map(HostedRing::served).toList(),
                        cluster -> replicas.haveSyncedMembers(reconciler.directory(), cluster),
                        health::problems,
                        () -> condition(config, tls, gate, replicas, health, load),
                        PlainTextPorts.exposed(config).contains(Port.PEER));
        CallMemory memory = storage.budgets().memory().newCallMemory();
        var services =
                new ServiceContext(
                        threads.eventLoop(),
                        peers,
                        groups,
                        memory,
                        threads.pool(),
                        storage.budgets().backups(),
                        calls,
                        loop::pausedNanos,
                        access,
                        config.node().dataDir().toFile().getTotalSpace());
        var origins = new OriginPolicy(config.httpHosts(config.addresses().clientListen()));
        var servers =
                new GrpcServers(
                        services,
                        config.addresses().clientListen().toSocketAddress(),
                        etcdListen(config),
                        config.addresses().peerListen().toSocketAddress(),
                        tls,
                        standby.driver().intercept(reconciler.intercept(loop, peers)),
                        storage.budgets().descriptors().clientConnections(1),
                        origins::isOwnHost,
                        config.operation().etcdVersion());
        servers.limitUsers(config.users().limits());
        audit.ifPresent(file -> access.setAudit(new AuditLog(file, threads.eventLoop())));
        MetricsWiring.watchUsers(metrics, access, audit);
        metrics.watchMerges(servers.api()::mergeKeysRead);
        return new NodeNetwork(
                tls,
                gate,
                peers,
                reconciler,
                removal,
                standby,
                health,
                load,
                access,
                memory,
                servers);
    }

    private static NodeCondition condition(
            KvdConfig config,
            NodeTls tls,
            ServingGate gate,
            ReplicaRegistry replicas,
            NodeHealth health,
            RecentLoad load) {
        return new NodeCondition(
                gate.status(),
                List.copyOf(replicas.withoutDescriptors),
                config.storage().historyKeep() instanceof HistoryRetention.Forever,
                config.storage().scrubBytesPerSecond() == 0,
                Stream.of(NodeTls.FileKind.values())
                        .flatMap(kind -> tls.expiry(kind).stream())
                        .min(Instant::compareTo),
                tls.isReloadFailing(),
                health.ownProblems(),
                replicas.diskUsage(),
                load);
    }

    private static Map<String, InetSocketAddress> etcdListen(KvdConfig config) {
        var ports = new TreeMap<String, InetSocketAddress>();
        config.addresses()
                .etcdListen()
                .forEach((name, at) -> ports.put(name, at.toSocketAddress()));
        return ports;
    }

    private static SortedMap<NodeId, String> movedTo(KvdConfig config) {
        var addresses = new TreeMap<NodeId, String>();
        config.addresses().movedTo().forEach((id, to) -> addresses.put(id, to.toString()));
        return addresses;
    }

    private static LocalNodeInfo identity(KvdConfig config, NodeStorage storage) {
        return new LocalNodeInfo(
                config.cluster().id(),
                config.id(),
                storage.directory().incarnation(),
                config.addresses().advertiseClient().toString(),
                config.advertisePeer().toString(),
                KvdVersion.current(),
                config.consensus().engine().word(),
                config.node().zone(),
                config.node().host(),
                config.node().site(),
                storage.budgets().capacity(),
                config.addresses().advertisedEtcd());
    }
}
