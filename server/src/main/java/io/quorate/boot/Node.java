package io.quorate.boot;

import io.quorate.adapter.grpc.audit.AuditFile;
import io.quorate.adapter.http.HttpLimits;
import io.quorate.adapter.http.HttpServer;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.adapter.metrics.NodeSample;
import io.quorate.adapter.tls.NodeTls;
import io.quorate.adapter.tls.Port;
import io.quorate.boot.config.AdvertisedAddresses;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.config.KvdVersion;
import io.quorate.boot.config.PlainTextPorts;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.log.Logging;
import io.quorate.boot.recovery.RootPasswordReset;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.PromotionFile;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.Members;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.wire.CertificateFileException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A running node. It is built in stages, each from those before it: storage, threads, network,
 * groups, console. It starts the disk first, then the groups on its loop, then the servers, and
 * stops them in the reverse order.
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
    private final NodeThreads threads;
    private final NodeNetwork network;
    private final NodeGroups groups;
    private final NodeConsole console;
    private final NodeMetrics metrics;
    private final Duration transferTimeout;
    private final Optional<AuditFile> audit;
    private Optional<RootPasswordReset> rootReset = Optional.empty();
    private Optional<HttpServer> http = Optional.empty();
    private boolean isListening;

    /**
     * Starts a node.
     *
     * @param config with the cluster that {@code ClusterIdResolver} has found
     * @param fatal learns of failures that no node survives; it must end the process
     * @throws StartupException if a certificate, the data directory or an address is not available;
     *     the process should end
     */
    public static Node start(KvdConfig config, Consumer<Throwable> fatal) throws StartupException {
        return start(config, readRootReset(config), fatal);
    }

    /**
     * As {@link #start}, after a node has run in this process: operators delete root's password.
     */
    static Node restart(KvdConfig config, Consumer<Throwable> fatal) throws StartupException {
        boolean hasFile = config.users().resetRoot().filter(Files::exists).isPresent();
        return start(config, hasFile ? readRootReset(config) : Optional.empty(), fatal);
    }

    private static Node start(
            KvdConfig config, Optional<RootPasswordReset> rootReset, Consumer<Throwable> fatal)
            throws StartupException {
        var metrics = new NodeMetrics(config.id(), KvdVersion.current());
        metrics.watchLog(Logging::linesDropped, Logging::linesSuppressed);
        NodeTls tls = openTls(config);
        metrics.watchTls(tls, PlainTextPorts.exposed(config));
        Optional<AuditFile> audit = Optional.empty();
        NodeStorage storage;
        try {
            audit = openAudit(config);
            storage = NodeStorage.open(config, MetricsWiring.store(metrics));
        } catch (StartupException refused) {
            audit.ifPresent(AuditFile::close);
            tls.close();
            throw refused;
        }
        storage.directory().warnings().forEach(LOG::warn);
        AdvertisedAddresses.warnings(config).forEach(LOG::warn);
        PlainTextPorts.warning(config).ifPresent(LOG::warn);
        var node = new Node(config, tls, audit, storage, metrics, fatal);
        Members members = node.status().engine().members();
        AdvertisedAddresses.unknownMovedMembers(config, members).forEach(LOG::warn);
        try {
            node.openGroups(config);
            requireClosedPeerPort(config, storage);
            node.listen(config);
        } catch (StartupException refused) {
            node.close();
            throw refused;
        }
        node.rootReset = rootReset;
        rootReset.ifPresent(reset -> reset.start(node.network.servers().root()));
        return node;
    }

    private static Optional<RootPasswordReset> readRootReset(KvdConfig config)
            throws StartupException {
        Optional<Path> file = config.users().resetRoot();
        if (file.isEmpty()) return Optional.empty();
        return Optional.of(RootPasswordReset.read(file.get(), config.node().dataDir()));
    }

    private static Optional<AuditFile> openAudit(KvdConfig config) throws StartupException {
        Optional<Path> file = config.users().audit();
        try {
            return file.isEmpty() ? Optional.empty() : Optional.of(AuditFile.open(file.get()));
        } catch (IOException refused) {
            throw new StartupException(refused.getMessage(), refused);
        }
    }

    /** Refuses wrong certificates and password files, as {@link #start} would. */
    static void checkFiles(KvdConfig config) throws StartupException {
        var _ = readRootReset(config);
        openTls(config).close();
    }

    private static NodeTls openTls(KvdConfig config) throws StartupException {
        try {
            return NodeTls.open(config.tls(), config.certificateOwner());
        } catch (CertificateFileException refused) {
            throw new StartupException(refused.getMessage(), refused);
        }
    }

    private Node(
            KvdConfig config,
            NodeTls tls,
            Optional<AuditFile> audit,
            NodeStorage storage,
            NodeMetrics metrics,
            Consumer<Throwable> fatal) {
        this.storage = storage;
        this.audit = audit;
        this.metrics = metrics;
        this.transferTimeout =
                config.consensus().electionTimeout().multipliedBy(TRANSFER_ELECTION_TIMEOUTS);
        var events = new RecentEvents();
        this.threads = NodeThreads.create(storage, metrics, fatal);
        this.network = NodeNetwork.create(config, tls, audit, storage, threads, metrics, events);
        var context =
                new NodeContext(
                        config, storage.budgets(), threads, network, metrics, events, fatal);
        this.groups = NodeGroups.create(context, storage);
        this.console = NodeConsole.create(context, groups);
        metrics.watchFaults(network.health()::isDiskStalled, network.gate()::isRefused);
        metrics.watch(status().engine().members().ids(), this::status, this::metricsSnapshot);
    }

    /** The status of group 1. */
    private ReplicaStatus status() {
        return groups.first().status();
    }

    /** Whoever reaches a peer port in plain text can pose as a member, and so as any user. */
    private static void requireClosedPeerPort(KvdConfig config, NodeStorage storage)
            throws StartupException {
        if (storage.first().state().accounts().isEnabled()
                && PlainTextPorts.exposed(config).contains(Port.PEER)) {
            throw new StartupException(
                    "users are on in this cluster, and the peer port would take plain text beyond"
                            + " loopback: start with --tls-dir and --peer-tls only");
        }
    }

    private void openGroups(KvdConfig config) throws StartupException {
        try {
            groups.host().start(storage.log());
            if (storage.promotion().pending(config.id()).isPresent())
                PromotionFile.write(storage.directory().path(), storage.promotion().cut());
        } catch (IOException | JournalCorruptException refused) {
            throw new StartupException(refused.getMessage(), refused);
        } finally {
            threads.journal().start();
        }
    }

    private void listen(KvdConfig config) throws StartupException {
        // Until the loop has registered group 1, the HTTP port would take users for off.
        CompletableFuture.runAsync(() -> {}, threads.eventLoop()).join();
        try {
            network.servers().start();
            http =
                    Optional.of(
                            HttpServer.open(
                                    config.addresses().httpListen().toSocketAddress(),
                                    network.tls().port(Port.HTTP),
                                    pages(config),
                                    HttpLimits.of(
                                            storage.budgets().descriptors().httpConnections())));
        } catch (IOException refused) {
            throw new StartupException(refused.getMessage(), refused);
        }
        groups.swim().listen();
        isListening = true;
        threads.loop()
                .start(
                        now -> {
                            threads.journalBatcher().flush();
                            network.reconciler().reconcile(now);
                            network.standby().run(now, network.servers());
                            network.health().check(now);
                            network.peers().flush();
                        });
        threads.loop()
                .postAll(
                        new ReplicaInput.PeerConnected(
                                config.id(),
                                storage.directory().incarnation(),
                                ClusterVersion.NEWEST));
        threads.eventLoop().execute(network.peers()::open);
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

    private HttpServer.Pages pages(KvdConfig config) {
        ReplicaMailbox mailbox = groups.first().served().mailbox();
        var probes = new HealthProbes(mailbox, threads.loop()::run, network.health());
        return new HttpServer.Pages(
                () -> HealthProbes.liveness(mailbox),
                probes::readiness,
                probes::readinessForAnyKeyspace,
                metrics::scrape,
                console.pages(),
                List.of(
                        config.addresses().httpListen().host(),
                        config.addresses().advertiseClient().host(),
                        config.advertisePeer().host()),
                console.authority(),
                config.users().areMetricsOpen());
    }

    /** Reads the certificates now, and not at the next turn of their timer. */
    void reloadCertificates() {
        network.tls().reload();
    }

    /** Completes when a promotion needs this node to start again. */
    CompletableFuture<Void> restartRequest() {
        return network.standby().restartRequest();
    }

    /** Whether a store takes no writes until this node is started again. */
    boolean isStoppedByQuota() {
        return threads.replicas().isStoppedByQuota();
    }

    private NodeSample metricsSnapshot() {
        return new NodeSample(
                status(),
                console.stats().get(),
                threads.loop().mailboxDepth(),
                threads.loop().refused() + network.servers().requestsRefused(),
                network.servers().connections(),
                network.servers().connectionsRefused() + http.map(HttpServer::refused).orElse(0L),
                MetricsWiring.calls(network.servers().calls()),
                MetricsWiring.disk(groups.first().served().storage(), storage.directory().path()),
                MetricsWiring.stores(threads.replicas().ofKind(HostedReplica.class)));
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
        rootReset.ifPresent(RootPasswordReset::close);
        network.standby().close();
        if (isListening) groups.host().transferLeaderships(transferTimeout);
        network.servers().stop();
        threads.loop().stop(drainTimeout);
        network.servers().stopNow(drainTimeout.toMillis());
        threads.eventLoop().execute(network.peers()::close);
        // Probes are served as long as clients are. Metrics need the journal and the stores.
        http.ifPresent(HttpServer::close);
        console.client().close();
        network.tls().close();
        var _ = console.loops().shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS);
        groups.host().stopWork();
        try {
            threads.journal().close();
            threads.loops()
                    .shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS)
                    .awaitUninterruptibly();
            threads.pool().close();
            audit.ifPresent(AuditFile::close);
            metrics.close();
            if (!groups.host().close(timeout)) {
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
