package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.file.StateThread.Flush;
import io.quorate.adapter.http.HealthProbe;
import io.quorate.adapter.http.HttpLimits;
import io.quorate.adapter.http.HttpServer;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.adapter.metrics.NodeSample;
import io.quorate.adapter.tls.NodeTls;
import io.quorate.adapter.tls.Port;
import io.quorate.adapter.tls.TlsSettings;
import io.quorate.auth.audit.AuditFile;
import io.quorate.boot.config.AdvertisedAddresses;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.config.KvdVersion;
import io.quorate.boot.config.PlainTextPorts;
import io.quorate.boot.console.ClosedAuthority;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.recovery.RootPasswordReset;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.PromotionFile;
import io.quorate.core.CloseGuard;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.wire.CertificateFileException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A running node. It is built in stages, and each stage uses the earlier ones: storage, threads,
 * network, groups, console. A start runs the journal first, then the replicas, then the servers. A
 * stop ends them in the reverse order.
 */
public final class Node implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** How long a stopping node waits for each of its parts. */
    private static final long STOP_SECONDS_MAX = 5;

    /** How long a stopping node waits for the responses that its clients still expect. */
    private static final long DRAIN_MILLIS_MAX = 2_000;

    /** How long a stopping leader waits for its leadership transfer, in election timeouts. */
    private static final int TRANSFER_ELECTION_TIMEOUTS = 4;

    private final KvdConfig config;
    private final HostProcess host;
    private final NodeStorage storage;
    private final NodeThreads threads;
    private final NodeNetwork network;
    private final HostedGroup first;
    private final GroupHost groups;
    private final SwimWiring swim;
    private final NodeConsole console;
    private final NodeMetrics metrics;

    private final Optional<AuditFile> audit;
    private final CompletableFuture<Void> repairRequest = new CompletableFuture<>();
    private Optional<RootPasswordReset> rootReset = Optional.empty();
    private Optional<HttpServer> http = Optional.empty();
    private boolean isListening;
    private volatile boolean isHalted;

    /**
     * Starts a node.
     *
     * @param config the configuration, with the cluster id that {@code ClusterIdResolver} has found
     * @throws StartupException if a certificate, the data directory or an address is not available;
     *     nothing is left open
     */
    public static Node start(KvdConfig config, HostProcess host) throws StartupException {
        return start(config, readRootReset(config), host);
    }

    /**
     * Like {@link #start}, for a restart in the same process. The password file of {@code
     * --reset-root} may be missing, since operators delete it after use.
     */
    static Node restart(KvdConfig config, HostProcess host) throws StartupException {
        boolean hasFile = config.users().resetRoot().filter(Files::exists).isPresent();
        return start(config, hasFile ? readRootReset(config) : Optional.empty(), host);
    }

    private static Node start(
            KvdConfig config, Optional<RootPasswordReset> rootReset, HostProcess host)
            throws StartupException {
        Node node = open(config, host);
        Members members = node.first.status().engine().members();
        AdvertisedAddresses.unknownMovedMembers(config, members).forEach(LOG::warn);
        try {
            node.openGroups();
            node.requireClosedPeerPort();
            node.listen();
        } catch (IOException | JournalCorruptException failed) {
            node.close();
            throw new StartupException(failed);
        } catch (StartupException refused) {
            node.close();
            throw refused;
        } catch (RuntimeException | Error broken) {
            node.halt(Duration.ofSeconds(STOP_SECONDS_MAX));
            throw broken;
        }
        node.rootReset = rootReset;
        if (!node.first.isDormant)
            rootReset.ifPresent(reset -> reset.start(node.network.servers().api().root()));
        return node;
    }

    /** Opens the certificates, the audit log and the storage, and builds the node from them. */
    private static Node open(KvdConfig config, HostProcess host) throws StartupException {
        NodeTls tls = openTls(config);
        var metrics = new NodeMetrics(config.id(), KvdVersion.current());
        metrics.watchLog(host.linesDropped(), host.linesSuppressed());
        metrics.countRingLossesFrom(host.ringLosses().get());
        metrics.watchTls(tls, PlainTextPorts.exposed(config));
        try (var ofMetrics = new CloseGuard(metrics::close);
                var ofTls = new CloseGuard(tls::close)) {
            return ofMetrics.keep(ofTls.keep(open(config, tls, metrics, host)));
        } catch (IOException refused) {
            throw new StartupException(refused);
        }
    }

    private static Node open(KvdConfig config, NodeTls tls, NodeMetrics metrics, HostProcess host)
            throws IOException, StartupException {
        Optional<Path> file = config.users().audit();
        Optional<AuditFile> audit =
                file.isEmpty() ? Optional.empty() : Optional.of(AuditFile.open(file.get()));
        try (var ofAudit = new CloseGuard(() -> audit.ifPresent(AuditFile::close))) {
            var storage = NodeStorage.open(config, host.memory(), MetricsWiring.store(metrics));
            try (var ofStorage = new CloseGuard(storage::close);
                    var ofJournal = new CloseGuard(storage.journal()::close)) {
                storage.directory().warnings().forEach(LOG::warn);
                AdvertisedAddresses.warnings(config).forEach(LOG::warn);
                PlainTextPorts.warning(config).ifPresent(LOG::warn);
                warnOfOpenConsole(config, storage);
                var node = new Node(config, tls, audit, storage, metrics, host);
                return ofAudit.keep(ofStorage.keep(ofJournal.keep(node)));
            }
        }
    }

    private static Optional<RootPasswordReset> readRootReset(KvdConfig config)
            throws StartupException {
        Optional<Path> file = config.users().resetRoot();
        if (file.isEmpty()) return Optional.empty();
        return Optional.of(
                RootPasswordReset.read(
                        file.get(), config.node().dataDir(), config.users().passwordRounds()));
    }

    /** Validates the certificates and the password file, as {@link #start} would. */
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
            HostProcess host) {
        this.config = config;
        this.host = host;
        this.storage = storage;
        this.audit = audit;
        this.metrics = metrics;

        var events = new RecentEvents();
        this.threads = NodeThreads.create(storage, metrics, host.threadPrefix(), this::fail);
        this.network = NodeNetwork.create(config, tls, audit, storage, threads, metrics, events);
        var context =
                new NodeContext(
                        config,
                        storage.budgets(),
                        threads,
                        network,
                        metrics,
                        events,
                        this::fail,
                        () -> repairRequest.complete(null));
        this.first =
                new HostedGroup(
                        context,
                        GroupId.FIRST,
                        config.id(),
                        config.consensus().engine(),
                        storage.first());
        threads.replicas().add(GroupId.FIRST, first);
        this.groups = new GroupHost(context);
        this.swim = new SwimWiring(context);
        this.console = NodeConsole.create(context, swim);
        metrics.watchFaults(network.health()::isDiskStalled, network.gate()::isRefused);
        metrics.watch(
                first.status().engine().members().ids(), first::status, this::metricsSnapshot);
    }

    /**
     * Handles a fatal error: the node acknowledges nothing more, even if its process lives on.
     * Thread-safe.
     */
    private void fail(Throwable failure) {
        stopTurns();
        if (failure instanceof JournalCorruptException corrupt) {
            // The next start finds a hole in the journal, which the other members repair.
            LOG.error("{}", corrupt.damage());
            repairRequest.complete(null);
        } else {
            host.fatal().accept(failure);
        }
    }

    /** Begins {@link #halt}: stops the event loop and the journal. Non-blocking, thread-safe. */
    void stopTurns() {
        isHalted = true;
        threads.loop().halt();
        threads.journal().halt();
    }

    /**
     * Refuses to start with authentication on and a plain-text peer port beyond loopback: anyone
     * who reaches that port could pose as a member, and so as any user.
     */
    private void requireClosedPeerPort() throws StartupException {
        boolean areUsersOn = storage.first().state().accounts().isEnabled();
        if ((areUsersOn || config.users().areRequired())
                && PlainTextPorts.exposed(config).contains(Port.PEER)) {
            throw new StartupException(
                    (areUsersOn ? "users are on in this cluster" : "--require-users is on")
                            + ", and the peer port would take plain text beyond"
                            + " loopback: start with --tls-dir and --peer-tls only");
        }
    }

    /**
     * Warns if clients need a certificate but the console is open to anybody. The console bypasses
     * the certificate check, because it calls the node from inside this process.
     */
    private static void warnOfOpenConsole(KvdConfig config, NodeStorage storage) {
        if (config.tls().clientCerts() != TlsSettings.ClientCerts.DEMAND
                || config.users().areRequired()
                || storage.first().state().accounts().isEnabled()) return;
        LOG.warn(
                "clients need a certificate, but while users are off the console at {} shows values"
                        + " to anybody: run 'kvctl auth enable', or start with --require-users on",
                config.addresses().httpListen());
    }

    private void openGroups() throws IOException, JournalCorruptException {
        try {
            groups.start(storage.log());
            if (storage.promotion().pending(config.id()).isPresent())
                PromotionFile.write(storage.directory().path(), storage.promotion().cut());
        } finally {
            threads.journal().start();
        }
    }

    private void listen() throws IOException {
        // Wait until the loop has registered group 1, which holds the users. Until then the HTTP
        // port would treat authentication as off.
        threads.awaitLoop();
        // Group 1's state holds the users, so clients stay out while its store is not open.
        if (first.isDormant) network.servers().startForPeers();
        else network.servers().start();
        var address = config.addresses().httpListen().toSocketAddress();
        var limits = HttpLimits.of(storage.budgets().descriptors().httpConnections());
        http =
                Optional.of(
                        HttpServer.open(address, network.tls().port(Port.HTTP), pages(), limits));
        swim.listen();
        MetricsWiring.sampleLoad(metrics, network.load(), threads.eventLoop());
        isListening = true;
        NodeLoop loop = threads.loop();
        loop.start(this::afterPass);
        long incarnation = storage.directory().incarnation();
        loop.postAll(
                new ReplicaInput.PeerConnected(config.id(), incarnation, ClusterVersion.NEWEST));
        loop.run(network.gate()::announceAcceptance);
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

    /** The work that the event loop does each time after it has run the replicas. */
    private void afterPass(long now) {
        threads.journalBatcher().flush();
        network.reconciler().reconcile(now);
        network.removal().run(now);
        network.standby().run(now, network.servers());
        network.health().check(now);
        int clusterVersion = storage.first().state().clusterVersion();
        storage.directory().format().follow(now, clusterVersion);
        threads.journal().follow(clusterVersion);
        network.peers().flush();
    }

    private HttpServer.Pages pages() {
        HealthProbes probes = probes();
        return new HttpServer.Pages(
                () -> HealthProbes.liveness(probes.mailbox()),
                probes::readiness,
                probes::readinessForAnyKeyspace,
                metrics::scrape,
                console.pages(),
                config.httpHosts(config.addresses().httpListen()),
                first.isDormant ? new ClosedAuthority() : console.authority(),
                config.users().areMetricsOpen());
    }

    private HealthProbes probes() {
        return new HealthProbes(first.served().mailbox(), threads.loop()::run, network.health());
    }

    /** The event loop, which runs all replicas and serves the client and peer ports. */
    EventLoop eventLoop() {
        return threads.eventLoop();
    }

    /** Runs the readiness probe {@code /readyz}. No result comes if the node halts first. */
    CompletionStage<Boolean> isReady() {
        return probes().readiness().thenApply(HealthProbe.Result.Yes.class::isInstance);
    }

    /** Blocks the threads that serve the ports until {@code end}. Returns once they are blocked. */
    void pauseUntil(CompletableFuture<?> end) {
        pause(threads.eventLoop(), end);
        http.ifPresent(server -> pause(server.thread(), end));
    }

    private static void pause(Executor thread, CompletableFuture<?> end) {
        var begun = new CompletableFuture<Void>();
        thread.execute(() -> {
            begun.complete(null);
            end.join();
        });
        begun.join();
    }

    /** Reloads the certificates now, without waiting for the timer. */
    void reloadCertificates() {
        network.tls().reload();
    }

    /** Completes when the promotion of a standby site requires this node to restart. */
    CompletableFuture<Void> restartRequest() {
        return network.standby().restartRequest();
    }

    /** Completes when the repair of a store or of the journal requires this node to restart. */
    CompletableFuture<Void> repairRequest() {
        return repairRequest;
    }

    boolean isHalted() {
        return isHalted;
    }

    /** How often this node has found lost data in quorum keyspaces. Ask once the node has ended. */
    long ringLosses() {
        return threads.replicas().ofKind(HostedRing.class).mapToLong(HostedRing::losses).sum();
    }

    /** Whether a disk quota has stopped a store's writes until this node restarts. */
    boolean isStoppedByQuota() {
        return threads.replicas().isStoppedByQuota();
    }

    private NodeSample metricsSnapshot() {
        return new NodeSample(
                first.status(),
                console.stats().get(),
                threads.loop().mailboxDepth(),
                threads.loop().refused() + network.memory().requests().refused(),
                network.servers().connections(),
                network.servers().connectionsRefused() + http.map(HttpServer::refused).orElse(0L),
                MetricsWiring.calls(network.memory().stats()),
                MetricsWiring.disk(first.served().journal().get(), storage.directory().path()),
                threads.replicas().storeStats());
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

    /** Stops the node gracefully. Clients get up to {@code drainTimeout} for their responses. */
    void close(Duration timeout, Duration drainTimeout) {
        LOG.info("stopping");
        stopBackgroundWork();
        Duration election = config.consensus().electionTimeout();
        if (isListening) {
            network.servers().endLockWaits(drainTimeout);
            groups.transferLeaderships(election.multipliedBy(TRANSFER_ELECTION_TIMEOUTS));
        }
        network.servers().stop();
        threads.loop().stop(isListening ? drainTimeout : Duration.ZERO);
        network.servers().stopNow(drainTimeout.toMillis());
        release(timeout);
    }

    /**
     * Stops like a killed process: no more responses or writes, and no leadership transfer. It
     * leaves no thread and no open file. The timeout is as for {@link #close(Duration)}.
     */
    void halt(Duration timeout) {
        stopTurns();
        network.servers().abort();
        stopBackgroundWork();
        release(timeout);
    }

    private void stopBackgroundWork() {
        rootReset.ifPresent(RootPasswordReset::close);
        network.standby().close();
        groups.stopFollowing();
    }

    /** Ends the threads and closes the files, after the gRPC servers have ended. */
    private void release(Duration timeout) {
        threads.eventLoop().execute(network.peers()::close);
        // Close HTTP after the client port, but before the journal and stores that metrics read.
        http.ifPresent(HttpServer::close);
        console.client().close();
        network.tls().close();
        end(console.loops());
        groups.stopWork();
        try {
            threads.journal().close();
        } catch (IOException e) {
            LOG.error("could not close the journal: {}", e.toString());
        }
        end(threads.loops());
        // Only now that the event loop has ended may a later node reuse the buffer pool.
        network.memory().recycleBuffers();
        threads.pool().close();
        audit.ifPresent(AuditFile::close);
        metrics.close();
        try (Closeable _ = this::unlockDirectory) {
            if (groups.close(timeout, isHalted ? Flush.NEVER : Flush.FIRST)) {
                LOG.info("stopped");
            } else {
                LOG.info(
                        "stopped without waiting for a snapshot: the journal has everything that it"
                                + " lacks");
            }
        } catch (IOException e) {
            LOG.error("could not close the data directory: {}", e.toString());
        }
    }

    /** Unlocks the data directory, unless work on a snapshot still keeps a store open. */
    private void unlockDirectory() throws IOException {
        storage.budgets().stores().stopThreads();
        if (!groups.hasOpenStores()) storage.directory().close();
    }

    private static void end(EventLoopGroup loops) {
        loops.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
