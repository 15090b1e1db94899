package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.file.JournalThread;
import io.quorate.adapter.file.Reserve;
import io.quorate.adapter.file.StateThread;
import io.quorate.adapter.grpc.GrpcServers;
import io.quorate.adapter.grpc.asking.OwnClient;
import io.quorate.adapter.grpc.digest.DigestCodec;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.grpc.peer.Identity;
import io.quorate.adapter.grpc.snapshot.SnapshotCodec;
import io.quorate.adapter.http.HttpLimits;
import io.quorate.adapter.http.HttpServer;
import io.quorate.adapter.loop.NodeLoop;
import io.quorate.adapter.loop.WatchReads;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.adapter.metrics.NodeReading;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.Arrival;
import io.quorate.replica.Belonging;
import io.quorate.replica.ChangeAnswer;
import io.quorate.replica.Failure;
import io.quorate.replica.Limits;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaPorts;
import io.quorate.replica.Standing;
import io.quorate.replica.digest.DigestLimits;
import io.quorate.replica.snapshot.SnapshotLimits;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchLimits;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A running node. This is the one class that connects the adapters. It starts the disk first, then
 * the replica on its loop, then the servers, and stops them in the reverse order.
 */
public final class Node implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** How often the loop ticks: a small part of a heartbeat. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** How long a stopping node waits for each of its parts. */
    private static final long STOP_SECONDS_MAX = 5;

    /** How long clients of a stopping node may take to get their answers. */
    private static final long ANSWER_MILLIS_MAX = 2_000;

    /** How many election timeouts a stopping leader waits until another member leads. */
    private static final int HAND_OVER_TIMEOUTS = 4;

    private final Storage storage;
    private final EventLoopGroup loops;
    private final NodeLoop loop;
    private final JournalThread journal;
    private final StateThread states;
    private final ExecutorService pool;
    private final GrpcPeers peers;
    private final GrpcServers servers;
    private final EventLoop eventLoop;
    private final NodeMetrics metrics;
    private final DiskFigures figures;
    private final Happenings happenings = new Happenings();
    private final EventLoopGroup consoleLoops = EventLoops.one("console");
    private final OwnClient ownClient;
    private final ClusterConsole console;
    private final long handOverNanosMax;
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
        Storage storage = Storage.open(config, Measuring.store(metrics));
        storage.directory().warnings().forEach(LOG::warn);
        Advertised.warnings(config).forEach(LOG::warn);
        var node = new Node(config, storage, metrics, fatal);
        Members members = node.loop.status().engine().members();
        Advertised.strangers(config, members).forEach(LOG::warn);
        try {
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
        this.handOverNanosMax = HAND_OVER_TIMEOUTS * config.consensus().electionTimeout().toNanos();
        this.loops = EventLoops.one("loop");
        this.pool = Pool.start(loops::isShuttingDown, fatal);
        Limits limits =
                Limits.defaults()
                        .with(
                                config.storage().journalTailBytes(),
                                SnapshotLimits.defaults()
                                        .withBytesPerSecond(
                                                config.storage().snapshotBytesPerSecond()))
                        .with(DigestLimits.defaults(config.storage().scrubBytesPerSecond()))
                        .keeping(config.storage().historyKeep());
        this.eventLoop = loops.next();
        Engine engine = RaftParts.engine(config, storage.recovered());

        this.loop = new NodeLoop(eventLoop, limits.requestsMax(), metrics::turnTook, fatal);
        this.figures = new DiskFigures(storage.journal(), storage.state());
        this.journal =
                new JournalThread(
                        storage.journal(),
                        Reserve.of(storage.directory().path(), this::isStoppedByQuota),
                        new JournalPosts(loop, figures, metrics, fatal));
        var entrance = new Entrance(config, storage, loop, eventLoop, happenings);
        Belonging belonging = entrance.belonging();
        this.states = new StateThread(storage.shelf(), loop::post, fatal);
        this.peers =
                new GrpcPeers(
                        eventLoop,
                        identity(config, storage),
                        loop,
                        storage.state()::clusterVersion,
                        new DigestCodec(new SnapshotCodec(RaftParts.codec())),
                        new MetPeers(storage.directory().knownPeers()),
                        belonging,
                        Measuring.peers(metrics),
                        movedTo(config));
        var watches =
                new WatchHub(
                        storage.state(), new WatchReads(pool, loop, fatal), WatchLimits.defaults());
        entrance.guard(watches, belonging.footing());
        this.servers =
                new GrpcServers(
                        eventLoop,
                        config.addresses().clientListen().toSocketAddress(),
                        config.addresses().peerListen().toSocketAddress(),
                        peers,
                        loop,
                        figures,
                        name -> storage.state().keyspaces().named(name),
                        watches,
                        new StateSnapshots(states),
                        pool,
                        config.storage().snapshotBytesPerSecond(),
                        Measuring.calls(metrics),
                        Descriptors.ofProcess().clientConnections());
        var ports =
                new ReplicaPorts(
                        journal,
                        peers,
                        states.work(),
                        states.work(),
                        states.work(),
                        states.work(),
                        new Observers(
                                new NodeEvents(metrics, servers::setServing),
                                new Sentences(happenings)),
                        watches);
        var replica =
                new Replica(config.id(), GroupId.FIRST, engine, storage.state(), ports, limits);
        this.ownClient =
                new OwnClient(
                        consoleLoops,
                        config.cluster().id(),
                        () -> ownAddress(config.addresses().clientListen()));
        this.console = new ClusterConsole(config, ownClient, metrics, happenings);
        loop.drive(replica);
        metrics.watch(
                engine.status().members().ids(),
                loop::status,
                this::reading,
                () -> storage.stores().figures().map(Measuring::store));
        journal.start();
    }

    private void listen(KvdConfig config) throws CannotStart {
        try {
            servers.start();
            http =
                    Optional.of(
                            HttpServer.open(
                                    config.addresses().httpListen().toSocketAddress(),
                                    pages(config),
                                    HttpLimits.of(Descriptors.ofProcess().httpConnections())));
        } catch (IOException refused) {
            throw new CannotStart(refused.getMessage(), refused);
        }
        isListening = true;
        loop.start(TICK_NANOS);
        loop.post(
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
        return new HttpServer.Pages(
                new Liveness(loop),
                new Readiness(loop),
                metrics::scrape,
                console,
                List.of(
                        config.addresses().httpListen().host(),
                        config.addresses().advertiseClient().host(),
                        config.advertisePeer().host()));
    }

    /** Whether the store takes no writes until this node is started again. */
    boolean isStoppedByQuota() {
        return storage.stores().isStoppedByQuota();
    }

    private NodeReading reading() {
        return new NodeReading(
                loop.status(),
                loop.mailboxDepth(),
                loop.refused() + servers.requestsRefused(),
                servers.connections(),
                servers.connectionsRefused() + http.map(HttpServer::refused).orElse(0L),
                Measuring.calls(servers.calls()),
                Measuring.disk(figures, storage.directory().path()));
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
                "raft");
    }

    /**
     * Hands over the leadership before this node stops, so that the cluster has no pause. This
     * takes a limited time. If it fails, the others hold an election.
     */
    private void handOver() {
        if (loop.status().engine().role() != EngineStatus.Role.LEADER) return;
        var over = new CountDownLatch(1);
        loop.post(
                new Arrival.Transfer(
                        Optional.empty(),
                        new ChangeAnswer() {
                            @Override
                            public void done(Standing standing, Optional<NodeId> leader) {
                                LOG.info("handed over to {}", leader);
                                over.countDown();
                            }

                            @Override
                            public void failed(Failure failure) {
                                LOG.info("did not hand over: {}", failure);
                                over.countDown();
                            }
                        }));
        try {
            if (!over.await(handOverNanosMax, TimeUnit.NANOSECONDS)) {
                LOG.warn("did not hand over the leadership in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Hands over the leadership, answers waiting requests, stops all parts, and leaves the disk in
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
        LOG.info("stopping");
        if (isListening) handOver();
        http.ifPresent(HttpServer::close);
        ownClient.close();
        consoleLoops.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS);
        servers.stop();
        loop.stop(Duration.ofMillis(ANSWER_MILLIS_MAX));
        servers.stopNow(ANSWER_MILLIS_MAX);
        eventLoop.execute(peers::close);
        states.stop();
        try {
            journal.close();
            loops.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS).awaitUninterruptibly();
            pool.close();
            metrics.close();
            if (!states.hasEndedWithin(patience)) {
                LOG.info(
                        "stopped without waiting for a snapshot: the journal has everything that it"
                                + " lacks");
                return;
            }
            if (!storage.shelf().flush()) {
                LOG.warn(
                        "did not flush the store, because the disk is full: the journal has all its"
                                + " data");
            }
            storage.close();
            LOG.info("stopped");
        } catch (IOException e) {
            LOG.error("could not close the data directory: {}", e.toString());
        }
    }
}
