package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.file.JournalThread;
import io.quorate.adapter.file.Reserve;
import io.quorate.adapter.grpc.GrpcServers;
import io.quorate.adapter.grpc.Serving;
import io.quorate.adapter.grpc.asking.OwnClient;
import io.quorate.adapter.grpc.digest.DigestCodec;
import io.quorate.adapter.grpc.dynamo.DynamoCodec;
import io.quorate.adapter.grpc.memory.CallMemory;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.grpc.peer.Identity;
import io.quorate.adapter.grpc.snapshot.SnapshotCodec;
import io.quorate.adapter.http.HttpLimits;
import io.quorate.adapter.http.HttpServer;
import io.quorate.adapter.loop.Glimpse;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.metrics.Census;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.adapter.metrics.NodeReading;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.Arrival;
import io.quorate.replica.Belonging;
import io.quorate.replica.Limits;
import io.quorate.replica.ReplicaStatus;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.node.GroupMailbox;
import io.quorate.replica.node.PassPosts;
import io.quorate.replica.node.Steward;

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
    private static final long ANSWER_MILLIS_MAX = 2_000;

    /** How many election timeouts a stopping leader waits until another member leads. */
    private static final int HAND_OVER_TIMEOUTS = 4;

    private final Storage storage;
    private final EventLoopGroup loops;
    private final NodeLoop loop;
    private final JournalThread journal;
    private final PassPosts posts;
    private final Hosting hosting;
    private final Commons commons;
    private final HostedGroup first;
    private final Lookout lookout;
    private final Glimpse<Census> census;
    private final ExecutorService pool;
    private final GrpcPeers peers;
    private final GrpcServers servers;
    private final EventLoop eventLoop;
    private final NodeMetrics metrics;

    private final Happenings happenings = new Happenings();
    private final EventLoopGroup consoleLoops = EventLoops.one("console");
    private final OwnClient ownClient;
    private final ClusterConsole console;
    private final Duration handOverMax;
    private Optional<HttpServer> http = Optional.empty();
    private boolean isListening;

    /**
     * Starts a node.
     *
     * @param config with the cluster that {@link ItsCluster} has found
     * @param fatal learns of failures that no node survives; it must end the process
     * @throws CannotStart if the data directory or an address is not available; the process should
     *     end
     */
    public static Node start(KvdConfig config, Consumer<Throwable> fatal) throws CannotStart {
        var metrics = new NodeMetrics(config.id(), Version.current());
        metrics.watchLog(Logging::linesUnread, Logging::linesSuppressed);
        Storage storage = Storage.open(config, Measuring.store(metrics));
        storage.directory().warnings().forEach(LOG::warn);
        Advertised.warnings(config).forEach(LOG::warn);
        var node = new Node(config, storage, metrics, fatal);
        Members members = node.status().engine().members();
        Advertised.strangers(config, members).forEach(LOG::warn);
        try {
            node.openGroups(config);
            node.listen(config);
        } catch (CannotStart refused) {
            node.close();
            throw refused;
        }
        return node;
    }

    private Node(
            KvdConfig config, Storage storage, NodeMetrics metrics, Consumer<Throwable> fatal) {
        this.storage = storage;
        this.metrics = metrics;
        this.handOverMax = config.consensus().electionTimeout().multipliedBy(HAND_OVER_TIMEOUTS);
        this.loops = EventLoops.one("loop");
        this.pool = Pool.start(loops::isShuttingDown, fatal);
        this.eventLoop = loops.next();
        this.loop =
                new NodeLoop(eventLoop, Limits.defaults().requestsMax(), metrics::turnTook, fatal);
        this.hosting = new Hosting(storage.roster(), this::commons);
        Directory directory = storage.roster().directory();
        var steward = new Steward(config.id(), directory, loop.residents(), hosting);
        var figures = new DiskFigures(storage.journal(), directory);
        this.journal =
                new JournalThread(
                        storage.journal(),
                        Reserve.of(storage.directory().path(), this::isStoppedByQuota),
                        new JournalPosts(loop, figures, metrics, fatal));
        this.posts = new PassPosts(journal::post, loop.residents()::hasTurnsLeft);
        var entrance = new Entrance(config, storage, loop.residents(), eventLoop, happenings);
        Belonging belonging = entrance.belonging();

        this.peers =
                new GrpcPeers(
                        eventLoop,
                        identity(config, storage),
                        new GroupMailbox(loop, GroupId.FIRST, this::status),
                        storage.state()::clusterVersion,
                        new DynamoCodec(
                                new DigestCodec(
                                        new SnapshotCodec(PaxosParts.codec(RaftParts.codec())))),
                        new MetPeers(storage.directory().knownPeers()),
                        belonging,
                        Measuring.peers(metrics),
                        movedTo(config));
        this.servers =
                new GrpcServers(
                        new Serving(
                                eventLoop,
                                peers,
                                hosting,
                                CallMemory.ofProcess(),
                                pool,
                                storage.budgets().backups(),
                                Measuring.calls(metrics),
                                loop::pausedNanos,
                                loop.residents()::refusal),
                        config.addresses().clientListen().toSocketAddress(),
                        config.addresses().peerListen().toSocketAddress(),
                        steward.rings().before(loop, peers),
                        storage.budgets().descriptors().clientConnections(1));
        this.commons =
                new Commons(
                        config,
                        storage.budgets(),
                        eventLoop,
                        loop,
                        steward,
                        journal,
                        loop.residents().watched(posts),
                        figures,
                        peers,
                        servers,
                        entrance,
                        pool,
                        metrics,
                        happenings,
                        fatal);
        this.first =
                new HostedGroup(
                        commons,
                        GroupId.FIRST,
                        config.consensus().engine(),
                        GroupStorage.first(storage));
        this.lookout = new Lookout(commons);
        this.census = new Glimpse<>(eventLoop, () -> hosting.census(lookout.status()));
        this.ownClient =
                new OwnClient(
                        consoleLoops,
                        config.cluster().id(),
                        () -> ownAddress(config.addresses().clientListen()),
                        hosting::homeOf);
        this.console = new ClusterConsole(config, ownClient, metrics, census, happenings);

        metrics.watchFaults(loop.residents()::isDiskStalled, entrance::isRefused);
        metrics.watch(status().engine().members().ids(), this::status, this::reading);
    }

    private Commons commons() {
        return commons;
    }

    /** The status of group 1. */
    private ReplicaStatus status() {
        return first.status();
    }

    private void openGroups(KvdConfig config) throws CannotStart {
        try {
            hosting.begin(first, GroupStorage.Log.in(storage.journal(), config.id()));
        } catch (IOException | JournalDamaged refused) {
            throw new CannotStart(refused.getMessage(), refused);
        } finally {
            journal.start();
        }
    }

    private void listen(KvdConfig config) throws CannotStart {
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
            throw new CannotStart(refused.getMessage(), refused);
        }
        lookout.listen();
        isListening = true;
        loop.start(
                now -> {
                    posts.handOver();
                    commons.steward().look(now);
                    hosting.health().check(now);
                    peers.flush();
                });
        loop.postAll(
                new Arrival.Met(
                        config.id(), storage.directory().incarnation(), ClusterVersion.NEWEST));
        eventLoop.execute(peers::open);
        LOG.info(
                "node={} cluster={} version={} clients={} peers={} http={} data={}",
                config.id(),
                "%016x".formatted(config.cluster().id()),
                Version.current(),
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
        var readiness = new Readiness(first.served().arrivals(), loop::run, hosting.health());
        return new HttpServer.Pages(
                new Liveness(first.served().arrivals()),
                readiness,
                readiness::askForAnyKeyspace,
                metrics::scrape,
                console,
                List.of(
                        config.addresses().httpListen().host(),
                        config.addresses().advertiseClient().host(),
                        config.advertisePeer().host()));
    }

    /** Whether a store takes no writes until this node is started again. */
    boolean isStoppedByQuota() {
        return hosting.isStoppedByQuota();
    }

    private NodeReading reading() {
        return new NodeReading(
                status(),
                census.get(),
                loop.mailboxDepth(),
                loop.refused() + servers.requestsRefused(),
                servers.connections(),
                servers.connectionsRefused() + http.map(HttpServer::refused).orElse(0L),
                Measuring.calls(servers.calls()),
                Measuring.disk(first.served().storage(), storage.directory().path()),
                Measuring.stores(hosting.held(Hosted.class)));
    }

    private static SortedMap<NodeId, String> movedTo(KvdConfig config) {
        var addresses = new TreeMap<NodeId, String>();
        config.addresses()
                .movedTo()
                .forEach((member, address) -> addresses.put(member, address.toString()));
        return addresses;
    }

    private static Identity identity(KvdConfig config, Storage storage) {
        return new Identity(
                config.cluster().id(),
                config.id(),
                storage.directory().incarnation(),
                config.addresses().advertiseClient().toString(),
                config.advertisePeer().toString(),
                Version.current(),
                config.consensus().engine().word(),
                config.node().zone(),
                storage.budgets().descriptors().storesCreatedMax());
    }

    /**
     * Shuts down gracefully: transfers the leadership, responds to waiting requests, stops all parts, and leaves the disk in
     * order.
     */
    @Override
    public void close() {
        close(Duration.ofSeconds(STOP_SECONDS_MAX));
    }

    /**
     * @param patience how long to wait for work on a snapshot; if it takes longer, the data
     *     directory stays locked until the process ends
     */
    void close(Duration patience) {
        close(patience, Duration.ofMillis(ANSWER_MILLIS_MAX));
    }

    /**
     * @param answerMax how long clients may take to get their responses
     */
    void close(Duration patience, Duration answerMax) {
        LOG.info("stopping");
        if (isListening) hosting.handOver(handOverMax);
        servers.stop();
        loop.stop(answerMax);
        servers.stopNow(answerMax.toMillis());
        eventLoop.execute(peers::close);
        // Probes are served as long as clients are. Metrics need the journal and the stores.
        http.ifPresent(HttpServer::close);
        ownClient.close();
        var _ = consoleLoops.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS);
        hosting.stopWork();
        try {
            journal.close();
            loops.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS).awaitUninterruptibly();
            pool.close();
            metrics.close();
            if (!hosting.close(patience)) {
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
