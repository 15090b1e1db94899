package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.file.DiskReserve;
import io.quorate.adapter.file.JournalThread;
import io.quorate.adapter.grpc.GrpcServers;
import io.quorate.adapter.grpc.ServiceContext;
import io.quorate.adapter.grpc.client.InternalClient;
import io.quorate.adapter.grpc.digest.DigestCodec;
import io.quorate.adapter.grpc.dynamo.DynamoCodec;
import io.quorate.adapter.grpc.memory.CallMemory;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.grpc.peer.LocalNodeInfo;
import io.quorate.adapter.grpc.snapshot.SnapshotCodec;
import io.quorate.adapter.http.HttpLimits;
import io.quorate.adapter.http.HttpServer;
import io.quorate.adapter.loop.LoopValue;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.adapter.metrics.NodeSample;
import io.quorate.adapter.metrics.NodeStats;
import io.quorate.boot.config.AdvertisedAddresses;
import io.quorate.boot.config.HostPort;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.config.KvdVersion;
import io.quorate.boot.console.ClusterConsole;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.log.Logging;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.ReplicaLimits;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.node.GroupMailbox;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.node.JournalBatcher;
import io.quorate.replica.node.LostDiskGuard;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A running node. It connects the adapters that its groups share. It starts the disk first, then
 * the groups on its loop, then the servers, and stops them in the reverse order.
 */
public final class Node implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** How long a stopping node waits for each of its parts. */
    private static final long STOP_SECONDS_MAX = 5;

    /** How long clients of a stopping node may take to get their responses. */
    private static final long DRAIN_MILLIS_MAX = 2_000;

    /** How many election timeouts a stopping leader waits until another member leads. */
    private static final int TRANSFER_ELECTION_TIMEOUTS = 4;

    private final NodeStorage storage;
    private final EventLoopGroup loops;
    private final NodeLoop loop;
    private final JournalThread journal;
    private final JournalBatcher journalBatcher;
    private final GroupHost groupHost;
    private final NodeContext context;
    private final HostedGroup first;
    private final SwimWiring swim;
    private final LoopValue<NodeStats> nodeStats;
    private final ExecutorService pool;
    private final GrpcPeers peers;
    private final GrpcServers servers;
    private final EventLoop eventLoop;
    private final NodeMetrics metrics;

    private final RecentEvents events = new RecentEvents();
    private final EventLoopGroup consoleLoops = EventLoops.one("console");
    private final InternalClient ownClient;
    private final ClusterConsole console;
    private final Duration transferTimeout;
    private Optional<HttpServer> http = Optional.empty();
    private boolean isListening;

    /**
     * Starts a node.
     *
     * @param config with the cluster that {@code ClusterIdResolver} has found
     * @param fatal learns of failures that no node survives; it must end the process
     * @throws StartupException if the data directory or an address is not available; the process
     *     should end
     */
    public static Node start(KvdConfig config, Consumer<Throwable> fatal) throws StartupException {
        var metrics = new NodeMetrics(config.id(), KvdVersion.current());
        metrics.watchLog(Logging::linesDropped, Logging::linesSuppressed);
        NodeStorage storage = NodeStorage.open(config, MetricsWiring.store(metrics));
        storage.directory().warnings().forEach(LOG::warn);
        AdvertisedAddresses.warnings(config).forEach(LOG::warn);
        var node = new Node(config, storage, metrics, fatal);
        Members members = node.status().engine().members();
        AdvertisedAddresses.unknownMovedMembers(config, members).forEach(LOG::warn);
        try {
            node.openGroups(config);
            node.listen(config);
        } catch (StartupException refused) {
            node.close();
            throw refused;
        }
        return node;
    }

    private Node(
            KvdConfig config, NodeStorage storage, NodeMetrics metrics, Consumer<Throwable> fatal) {
        this.storage = storage;
        this.metrics = metrics;
        this.transferTimeout =
                config.consensus().electionTimeout().multipliedBy(TRANSFER_ELECTION_TIMEOUTS);
        this.loops = EventLoops.one("loop");
        this.pool = ReadPool.start(loops::isShuttingDown, fatal);
        this.eventLoop = loops.next();
        this.loop =
                new NodeLoop(
                        eventLoop,
                        ReplicaLimits.defaults().requestsMax(),
                        metrics::turnTook,
                        fatal);
        this.groupHost = new GroupHost(storage.roster(), this::context);
        Directory directory = storage.roster().directory();
        var reconciler = new GroupReconciler(config.id(), directory, loop.scheduler(), groupHost);
        var diskStats = new DiskStatsTracker(storage.journal(), directory);
        this.journal =
                new JournalThread(
                        storage.journal(),
                        DiskReserve.of(storage.directory().path(), this::isStoppedByQuota),
                        new JournalWiring(loop, diskStats, metrics, fatal));
        this.journalBatcher = new JournalBatcher(journal::post, loop.scheduler()::hasTurnsLeft);
        var gate = new ServingGate(config, storage, loop.scheduler(), eventLoop, events);
        LostDiskGuard lostDiskGuard = gate.lostDiskGuard();

        this.peers =
                new GrpcPeers(
                        eventLoop,
                        identity(config, storage),
                        new GroupMailbox(loop, GroupId.FIRST, this::status),
                        storage.state()::clusterVersion,
                        new DynamoCodec(
                                new DigestCodec(
                                        new SnapshotCodec(
                                                PaxosFactory.codec(RaftFactory.codec())))),
                        new KnownPeersAdapter(storage.directory().knownPeers()),
                        lostDiskGuard,
                        MetricsWiring.peers(metrics),
                        movedTo(config));
        this.servers =
                new GrpcServers(
                        new ServiceContext(
                                eventLoop,
                                peers,
                                groupHost,
                                CallMemory.ofProcess(),
                                pool,
                                storage.budgets().backups(),
                                MetricsWiring.calls(metrics),
                                loop::pausedNanos,
                                loop.scheduler()::refusal),
                        config.addresses().clientListen().toSocketAddress(),
                        config.addresses().peerListen().toSocketAddress(),
                        reconciler.rings().intercept(loop, peers),
                        storage.budgets().descriptors().clientConnections(1));
        this.context =
                new NodeContext(
                        config,
                        storage.budgets(),
                        eventLoop,
                        loop,
                        reconciler,
                        journal,
                        loop.scheduler().watched(journalBatcher),
                        diskStats,
                        peers,
                        servers,
                        gate,
                        pool,
                        metrics,
                        events,
                        fatal);
        this.first =
                new HostedGroup(
                        context,
                        GroupId.FIRST,
                        config.consensus().engine(),
                        GroupStorage.first(storage));
        this.swim = new SwimWiring(context);
        this.nodeStats = new LoopValue<>(eventLoop, () -> groupHost.nodeStats(swim.status()));
        this.ownClient =
                new InternalClient(
                        consoleLoops,
                        config.cluster().id(),
                        () -> ownAddress(config.addresses().clientListen()),
                        groupHost::locationOf);
        this.console = new ClusterConsole(config, ownClient, metrics, nodeStats, events);

        metrics.watchFaults(loop.scheduler()::isDiskStalled, gate::isRefused);
        metrics.watch(status().engine().members().ids(), this::status, this::metricsSnapshot);
    }

    private NodeContext context() {
        return context;
    }

    /** The status of group 1. */
    private ReplicaStatus status() {
        return first.status();
    }

    private void openGroups(KvdConfig config) throws StartupException {
        try {
            groupHost.start(first, GroupStorage.LogSource.in(storage.journal(), config.id()));
        } catch (IOException | JournalCorruptException refused) {
            throw new StartupException(refused.getMessage(), refused);
        } finally {
            journal.start();
        }
    }

    private void listen(KvdConfig config) throws StartupException {
        try {
            servers.start();
            http =
                    Optional.of(
                            HttpServer.open(
                                    config.addresses().httpListen().toSocketAddress(),
                                    pages(config),
                                    HttpLimits.of(
                                            storage.budgets().descriptors().httpConnections())));
        } catch (IOException refused) {
            throw new StartupException(refused.getMessage(), refused);
        }
        swim.listen();
        isListening = true;
        loop.start(
                now -> {
                    journalBatcher.flush();
                    context.reconciler().reconcile(now);
                    groupHost.health().check(now);
                    peers.flush();
                });
        loop.postAll(
                new ReplicaInput.PeerConnected(
                        config.id(), storage.directory().incarnation(), ClusterVersion.NEWEST));
        eventLoop.execute(peers::open);
        LOG.info(
                "node={} cluster={} version={} clients={} peers={} http={} data={}",
                config.id(),
                "%016x".formatted(config.cluster().id()),
                KvdVersion.current(),
                config.addresses().clientListen(),
                config.addresses().peerListen(),
                config.addresses().httpListen(),
                config.node().dataDir());
    }

    /** The address at which this node reaches itself, whatever address others use. */
    private String ownAddress(HostPort listen) {
        HostPort here = listen.isWildcard() ? listen.withHost("localhost") : listen;
        return here.withPort(servers.clientPort()).toString();
    }

    private HttpServer.Pages pages(KvdConfig config) {
        var readiness =
                new ReadinessProbe(first.served().arrivals(), loop::run, groupHost.health());
        return new HttpServer.Pages(
                new LivenessProbe(first.served().arrivals()),
                readiness,
                readiness::checkAnyKeyspace,
                metrics::scrape,
                console,
                List.of(
                        config.addresses().httpListen().host(),
                        config.addresses().advertiseClient().host(),
                        config.advertisePeer().host()));
    }

    /** Whether a store takes no writes until this node is started again. */
    boolean isStoppedByQuota() {
        return groupHost.isStoppedByQuota();
    }

    private NodeSample metricsSnapshot() {
        return new NodeSample(
                status(),
                nodeStats.get(),
                loop.mailboxDepth(),
                loop.refused() + servers.requestsRefused(),
                servers.connections(),
                servers.connectionsRefused() + http.map(HttpServer::refused).orElse(0L),
                MetricsWiring.calls(servers.calls()),
                MetricsWiring.disk(first.served().storage(), storage.directory().path()),
                MetricsWiring.stores(groupHost.replicas(HostedReplica.class)));
    }

    private static SortedMap<NodeId, String> movedTo(KvdConfig config) {
        var addresses = new TreeMap<NodeId, String>();
        config.addresses()
                .movedTo()
                .forEach((member, address) -> addresses.put(member, address.toString()));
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
                storage.budgets().descriptors().storesCreatedMax());
    }

    /**
     * Shuts down gracefully: transfers the leadership, responds to waiting requests, stops all
     * parts, and leaves the disk in order.
     */
    @Override
    public void close() {
        close(Duration.ofSeconds(STOP_SECONDS_MAX));
    }

    /**
     * @param timeout how long to wait for work on a snapshot; if it takes longer, the data
     *     directory stays locked until the process ends
     */
    void close(Duration timeout) {
        close(timeout, Duration.ofMillis(DRAIN_MILLIS_MAX));
    }

    /**
     * @param drainTimeout how long clients may take to get their responses
     */
    void close(Duration timeout, Duration drainTimeout) {
        LOG.info("stopping");
        if (isListening) groupHost.transferLeaderships(transferTimeout);
        servers.stop();
        loop.stop(drainTimeout);
        servers.stopNow(drainTimeout.toMillis());
        eventLoop.execute(peers::close);
        // Probes are served as long as clients are. Metrics need the journal and the stores.
        http.ifPresent(HttpServer::close);
        ownClient.close();
        var _ = consoleLoops.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS);
        groupHost.stopWork();
        try {
            journal.close();
            loops.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS).awaitUninterruptibly();
            pool.close();
            metrics.close();
            if (!groupHost.close(timeout)) {
                LOG.info(
                        "stopped without waiting for a snapshot: the journal has everything that it"
                                + " lacks");
                return;
            }
            storage.directory().close();
            LOG.info("stopped");
        } catch (IOException e) {
            LOG.error("could not close the data directory: {}", e.toString());
        }
    }
}
